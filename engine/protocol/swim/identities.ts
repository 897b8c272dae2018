/**
 * What members say about themselves (name, address, meta, versions), stored once for all tables that share
 * it; a table keeps only two small numbers. The nodes of one simulated pool share one `Identities`; a live
 * node has its own.
 *
 * Entries that no table uses any more are removed, and their numbers are used again.
 */
import type { Address } from "../../base/address.ts";
import { assert } from "../../base/assert.ts";
import { sameBytes } from "../../base/bytes.ts";
import type { Versions } from "../wire/messages.ts";

/** What an alive message says about a member, except its incarnation. */
export interface Identity {
  readonly name: string;
  readonly address: Address;
  /** At most 512 bytes; Serf keeps its tags here. */
  readonly meta: Uint8Array;
  /** Undefined if the member never sent them. */
  readonly versions: Versions | undefined;
}

export class Identities {
  private readonly nameIds = new Map<string, number>();
  private readonly nameOf: string[] = [];
  private readonly nameUses: number[] = [];
  private readonly freeNames: number[] = [];
  /** For each name number, the numbers of its identities: rarely more than one or two. */
  private readonly variants: number[][] = [];
  /** Starts at 1, because 0 means no identity. */
  private readonly identities: (Identity | undefined)[] = [undefined];
  private readonly identityUses: number[] = [0];
  private readonly freeIdentities: number[] = [];

  /** One more than the highest name number. */
  get nameIdEnd(): number {
    return this.nameOf.length;
  }

  /** The number of a name that some table knows, -1 if none does. */
  nameId(name: string): number {
    return this.nameIds.get(name) ?? -1;
  }

  name(nameId: number): string {
    return this.nameOf[nameId] ?? "";
  }

  identity(id: number): Identity {
    const identity = this.identities[id];
    assert(identity !== undefined, "a table's identity is interned");
    return identity;
  }

  /** Counts one more table that has this name; returns the name's number. */
  useName(name: string): number {
    const known = this.nameIds.get(name);
    const id = known ?? this.freeNames.pop() ?? this.nameOf.length;
    if (known === undefined) {
      this.nameIds.set(name, id);
      this.nameOf[id] = name;
      this.nameUses[id] = 0;
      this.variants[id] = [];
    }
    this.nameUses[id] = (this.nameUses[id] ?? 0) + 1;
    return id;
  }

  releaseName(nameId: number): void {
    const uses = (this.nameUses[nameId] ?? 0) - 1;
    this.nameUses[nameId] = uses;
    if (uses > 0) return;
    this.nameIds.delete(this.name(nameId));
    this.nameOf[nameId] = "";
    this.freeNames.push(nameId);
  }

  /** Counts one more row that has this identity; returns the identity's number. */
  useIdentity(nameId: number, received: Identity): number {
    const id = this.known(nameId, received) ?? this.add(nameId, received);
    this.identityUses[id] = (this.identityUses[id] ?? 0) + 1;
    return id;
  }

  /** Never removes this name and this identity, so that copies of a table need not be counted. */
  keep(nameId: number, identity: number): void {
    this.nameUses[nameId] = Infinity;
    this.identityUses[identity] = Infinity;
  }

  releaseIdentity(nameId: number, id: number): void {
    const uses = (this.identityUses[id] ?? 0) - 1;
    this.identityUses[id] = uses;
    if (uses > 0) return;
    const variants = this.variants[nameId] ?? [];
    variants.splice(variants.indexOf(id), 1);
    this.identities[id] = undefined;
    this.freeIdentities.push(id);
  }

  private known(nameId: number, received: Identity): number | undefined {
    for (const variant of this.variants[nameId] ?? [])
      if (isSame(this.identity(variant), received)) return variant;
    return undefined;
  }

  private add(nameId: number, { name, address, meta, versions }: Identity): number {
    const id = this.freeIdentities.pop() ?? this.identities.length;
    // `meta` is a view of a packet: copy it, so that the packet can be freed.
    this.identities[id] = { name, address, meta: meta.slice(), versions };
    this.identityUses[id] = 0;
    this.variants[nameId]?.push(id);
    return id;
  }
}

/** Whether two identities of one name are equal. */
function isSame(a: Identity, b: Identity): boolean {
  return (
    a.address.port === b.address.port &&
    a.address.ip === b.address.ip &&
    (a.meta === b.meta || sameBytes(a.meta, b.meta)) &&
    sameVersions(a.versions, b.versions)
  );
}

export function sameVersions(a: Versions | undefined, b: Versions | undefined): boolean {
  if (a === b) return true;
  return a !== undefined && b !== undefined && a.every((version, i) => version === b[i]);
}

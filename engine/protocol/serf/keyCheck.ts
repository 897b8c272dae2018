/**
 * Compares our keyring with one member's. A keyring command fails unless every member can carry it out, so an observer
 * needs exactly the pool's keys. Source: serf keymanager.go, handleKeyRequest; internal_query.go, handleListKeys.
 */
import type { Address } from "../../base/address.ts";
import { base64FromBytes, EMPTY_BYTES } from "../../base/bytes.ts";
import type { Keyring } from "../wire/encryption.ts";
import type { StepContext } from "./events.ts";
import { decodeKeyResponse } from "./internalMessages.ts";
import { encodeSerfMessage, QUERY_NO_BROADCAST, type Query, type QueryResponse } from "./messages.ts";

const TIMEOUT_MS = 5_000;

export class KeyCheck {
  private lastId: number | undefined;

  constructor(private readonly keyring: Keyring | undefined) {}

  /** The query goes to one member, which doesn't pass it on. */
  ask(
    context: StepContext,
    to: Address,
    own: Pick<Query, "time" | "id" | "ip" | "port" | "sourceNode">,
  ): void {
    this.lastId = own.id;
    const query: Query = {
      ...own,
      name: "_serf_list-keys",
      payload: EMPTY_BYTES,
      filters: [],
      flags: QUERY_NO_BROADCAST,
      relayFactor: 0,
      timeoutMs: TIMEOUT_MS,
    };
    context.send(to, encodeSerfMessage({ kind: "query", ...query }));
  }

  /** Returns whether this answers the check. We never take a key from it: the user decides which keys we hold. */
  handleResponse(context: StepContext, { id, payload }: QueryResponse): boolean {
    const { keyring } = this;
    if (id !== this.lastId || keyring === undefined) return false;
    const listing = decodeKeyResponse(payload);
    if (!listing.ok || !listing.value.isDone) return true;

    const lacking = new Set(listing.value.keys);
    const foreign = keyring.all.filter((key) => !lacking.delete(base64FromBytes(key.reveal())));

    // Our own listings would show these to the pool. A listing with a message is cut off, and proves nothing.
    if (listing.value.message === "") for (const key of foreign) keyring.remove(key);
    context.event({ kind: "keysChecked", lacking: lacking.size });
    return true;
  }
}

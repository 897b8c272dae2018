/**
 * Parses and follows the URIs that open Lanekeeper from outside the editor, for example from a chat message.
 * `registerLinks.ts` receives them from VS Code. There are two kinds:
 *
 *     …/pool?name=fra                 shows the dashboard of the pool named fra
 *     …/open?recording=outage.lkrec   opens that recording
 *
 * Links are untrusted. The only thing that a link does unasked is to show a pool that is already attached (being observed).
 * Nothing is sent, attached or opened until the user agrees. No VS Code here, so plain unit tests can load this file.
 */
import { fail, ok, type Result } from "../engine/index.ts";
import { t } from "../webview/l10n.ts";

export type DeepLink =
  | { readonly kind: "pool"; readonly name: string }
  | { readonly kind: "recording"; readonly file: string };

/** The pools that a link may name, and all actions that it may trigger. `registerLinks.ts` implements this. */
export interface LinkGround {
  readonly pools: readonly { readonly id: string; readonly name: string; readonly isAttached: boolean }[];
  showPool(id: string): void;
  /** Asks the user whether to observe a remembered pool again; true if they agreed. */
  mayObserve(name: string): Promise<boolean>;
  /** Runs the command *Observe Pool…* for this pool, without skipping any of its prompts. */
  observe(id: string): Promise<void>;
  /** Asks the user whether to open the recording; true if they agreed. */
  mayOpen(file: string): Promise<boolean>;
  openFile(file: string): Promise<void>;
}

const NAME_LENGTH_MAX = 200;
const FILE_LENGTH_MAX = 1_000;
/** A network share (`//host`), a control character, or a scheme (`https:`, but not the drive `C:`). */
const NOT_A_LOCAL_PATH = /^[\\/]{2}|[\0-\x1f]|^[a-z][a-z0-9+.-]+:/i;

/**
 * Parses a URI's path and query, such as `/pool` and `name=fra`. VS Code has already percent-decoded the query, so
 * everything after the first `=` is the value. An error message never quotes the link, whose text is untrusted.
 */
export function readLink(path: string, query: string): Result<DeepLink, string> {
  const valueOf = (key: string): string => (query.startsWith(`${key}=`) ? query.slice(key.length + 1) : "");

  if (path === "/pool") {
    const name = valueOf("name");
    if (name === "" || name.length > NAME_LENGTH_MAX)
      return fail(t`This link names no pool. It has to end in /pool?name=NAME.`);
    return ok({ kind: "pool", name });
  }

  if (path === "/open") {
    const file = valueOf("recording");
    const isPlain = file.endsWith(".lkrec") && !NOT_A_LOCAL_PATH.test(file);
    if (!isPlain || file.length > FILE_LENGTH_MAX)
      return fail(
        t`This link names no recording on this machine. It has to end in /open?recording=FILE.lkrec.`,
      );
    return ok({ kind: "recording", file });
  }

  return fail(
    t`Unknown link. Lanekeeper opens only links to /pool?name=NAME and /open?recording=FILE.lkrec.`,
  );
}

export async function followLink(link: DeepLink, ground: LinkGround): Promise<void> {
  if (link.kind === "recording") {
    if (await ground.mayOpen(link.file)) await ground.openFile(link.file);
    return;
  }
  const named = ground.pools.filter(({ name }) => name === link.name);
  const attached = named.find(({ isAttached }) => isAttached);
  if (attached !== undefined) return ground.showPool(attached.id);
  const [known] = named;
  if (known === undefined) throw new Error(t`This link names an unknown pool. Observe the pool first.`);
  if (await ground.mayObserve(known.name)) await ground.observe(known.id);
}

/** What the user has chosen, for all pages: the filter, members, pictures or tables, and a runbook. */
import { parseFilter } from "../../engine/view/members/filter.ts";
import {
  NO_REMEDIATION,
  type Remediation,
  type RunbookView,
} from "../../engine/view/separation/runbookPage.ts";
import type { MemberId } from "../../engine/view/pool/poolView.ts";
import type { SheetSubject } from "../protocol.ts";
import { keepState, keptState } from "../vscodeApi.ts";

/** The filter that all pages share. */
export class FilterState {
  text = $state(keptState().filter ?? "");
  readonly filter = $derived(parseFilter(this.text));
  /** Asks the filter's field to take the focus, even if its page has yet to appear. */
  wantsFocus = $state(false);

  set(text: string): void {
    this.text = text;
    keepState({ filter: text });
  }
}

/** Selected members and the focused one, by id: both survive sorting, filtering and deltas. */
export class SelectionState {
  ids = $state.raw<ReadonlySet<MemberId>>(idSet());
  focus = $state<MemberId | undefined>();
  /** The key of the picture's box or link that is selected instead of members. */
  part = $state<string | undefined>();
  private anchor: MemberId | undefined;

  constructor(private readonly onSelect: (ids: readonly MemberId[]) => void) {}

  restore(ids: readonly MemberId[]): void {
    this.ids = idSet(ids);
  }

  /** Gives the members their new ids; undefined drops one. */
  move(to: (id: MemberId) => MemberId | undefined): void {
    if ([...this.ids].some((id) => to(id) !== id)) {
      this.restore([...this.ids].flatMap((id) => to(id) ?? []));
      this.onSelect([...this.ids]);
    }
    if (this.focus !== undefined) this.focus = to(this.focus);
    if (this.anchor !== undefined) this.anchor = to(this.anchor);
  }

  /** Plain click: selects only this member. */
  choose(id: MemberId): void {
    this.select([id]);
    this.focus = id;
    this.anchor = id;
  }

  choosePart(key: string): void {
    this.clear();
    this.part = key;
  }

  /** Ctrl or Cmd click, Space. */
  toggle(id: MemberId): void {
    this.select(this.ids.has(id) ? [...this.ids].filter((each) => each !== id) : [...this.ids, id]);
    this.focus = id;
    this.anchor = id;
  }

  /** Shift click: selects from the last chosen member to this one, in the order on screen. */
  extend(id: MemberId, order: readonly MemberId[]): void {
    const from = this.anchor === undefined ? -1 : order.indexOf(this.anchor);
    const to = order.indexOf(id);
    if (from < 0 || to < 0) return this.choose(id);
    this.select(order.slice(Math.min(from, to), Math.max(from, to) + 1));
    this.focus = id;
  }

  all(order: readonly MemberId[]): void {
    this.select(order);
  }

  add(ids: readonly MemberId[]): void {
    this.select([...this.ids, ...ids]);
  }

  clear(): void {
    this.select([]);
    this.focus = undefined;
  }

  private select(ids: readonly MemberId[]): void {
    this.ids = idSet(ids);
    this.part = undefined;
    this.onSelect([...this.ids]);
  }
}

/** Whether pictures are shown as tables, which is the default with a screen reader. */
export class PictureState {
  isTable = $state(keptState().isTable ?? document.body.classList.contains("vscode-using-screen-reader"));

  toggle(): void {
    this.isTable = !this.isTable;
    keepState({ isTable: this.isTable });
  }
}

/** The runbooks of this pool, and which of them the page shows. */
export class RemedyState {
  current = $state.raw<Remediation>(NO_REMEDIATION);
  private openSheet = $state.raw<SheetSubject | undefined>(keptState().sheet);
  private chosenId = $state(keptState().runbook ?? "");

  get sheet(): SheetSubject | undefined {
    return this.openSheet;
  }

  /** VS Code reloads the page whenever its tab comes back to the front. */
  set sheet(subject: SheetSubject | undefined) {
    this.openSheet = subject;
    keepState({ sheet: subject?.kind === "allow" ? subject : undefined });
  }

  /** The chosen runbook, or else the newest; undefined if there is none. */
  get runbook(): RunbookView | undefined {
    const { runbooks } = this.current;
    return runbooks.find(({ id }) => id === this.chosenId) ?? runbooks[0];
  }

  choose(id: string): void {
    this.chosenId = id;
    keepState({ runbook: id });
  }
}

/** Each change makes a new set, so none has to be reactive itself. */
function idSet(ids: Iterable<MemberId> = []): ReadonlySet<MemberId> {
  return new Set(ids);
}

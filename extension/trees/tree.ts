/** A tree view of plain rows, refreshed at most four times a second, and only where it looks different. */
import * as vscode from "vscode";
import type { BaseRow } from "./treeRow.ts";

/** A codicon, and the id of a theme colour, which only repeats what the shape says. */
export type Icon = readonly [icon: string, colour?: string];

interface TreeSource<Shown extends BaseRow> {
  /** The rows at the top. */
  readonly rows: () => readonly Shown[];
  readonly icons: Readonly<Record<Shown["icon"], Icon>>;
  /** Events after which the rows may have changed. */
  readonly changes: readonly ((listener: () => void) => vscode.Disposable)[];
  /** Such an event that is throttled already. The rows follow it at once, as other screens do. */
  readonly throttledChange?: (listener: () => void) => vscode.Disposable;
  /** Extra properties for the row's tree item. */
  readonly item?: (row: Shown) => Partial<vscode.TreeItem>;
  /** For a tooltip that is made only when it is shown. */
  readonly tooltip?: (row: Shown) => vscode.MarkdownString | undefined;
  /** Sets the badge and the like, also while the view is hidden. */
  readonly renew?: (view: vscode.TreeView<Shown>) => void;
}

export class Tree<Shown extends BaseRow> implements vscode.TreeDataProvider<Shown>, vscode.Disposable {
  private readonly emitter = new vscode.EventEmitter<Shown | undefined>();
  readonly onDidChangeTreeData = this.emitter.event;
  readonly view: vscode.TreeView<Shown>;
  /** A copy of `view.selection`, which is empty during a refresh. */
  selection: readonly Shown[] = [];
  /** The rows last sent to VS Code, by parent row. The top-level rows are stored under `this`. */
  private readonly sent = new WeakMap<Shown | this, readonly Shown[]>();
  /** Maps each row that VS Code holds to its latest version, which has the current children. */
  private readonly latest = new WeakMap<Shown, Shown>();
  private readonly clicks: Clicks;
  private readonly parts: vscode.Disposable;

  constructor(
    id: string,
    private readonly source: TreeSource<Shown>,
    options: Partial<vscode.TreeViewOptions<Shown>> = {},
  ) {
    this.clicks = new Clicks(id);
    this.view = vscode.window.createTreeView(id, { treeDataProvider: this, ...options });
    this.view.onDidChangeSelection(({ selection }) => (this.selection = selection));
    const refresh = new Refresh(() => this.show());
    const listening = source.changes.map((onChange) => onChange(() => refresh.soon()));
    if (source.throttledChange !== undefined) listening.push(source.throttledChange(() => this.show()));
    this.parts = vscode.Disposable.from(...listening, refresh, this.clicks, this.view, this.emitter);
    source.renew?.(this.view);
  }

  getChildren(parent?: Shown): Shown[] {
    const rows = this.rowsBelow(parent);
    this.sent.set(parent ?? this, rows);
    return [...rows];
  }

  /** VS Code needs this only for `reveal`, and only rows at the top are revealed. */
  getParent(): undefined {
    return undefined;
  }

  getTreeItem(row: Shown): vscode.TreeItem {
    const { id, label, description, contextValue, expansion } = row;
    const { None, Collapsed, Expanded } = vscode.TreeItemCollapsibleState;
    const [icon, colour] = this.source.icons[row.icon as Shown["icon"]];
    const state = expansion === undefined ? None : { expanded: Expanded, collapsed: Collapsed }[expansion];
    const item = Object.assign(new vscode.TreeItem(label, state), { id, description, contextValue });
    item.iconPath = new vscode.ThemeIcon(
      icon,
      colour === undefined ? undefined : new vscode.ThemeColor(colour),
    );
    item.accessibilityInformation = { label: row.ariaLabel ?? plainText(row, ", ") };
    if (row.click !== undefined) item.command = { command: this.clicks.commandFor(row.click), title: label };
    return Object.assign(item, this.source.item?.(row));
  }

  resolveTreeItem(item: vscode.TreeItem, row: Shown): vscode.TreeItem {
    item.tooltip = this.source.tooltip?.(row) ?? row.tooltip ?? plainText(row, "\n");
    return item;
  }

  /** Scrolls to a row at the top. */
  async reveal(id: string, options: Parameters<vscode.TreeView<Shown>["reveal"]>[1]): Promise<void> {
    this.show();
    const row = this.source.rows().find((each) => each.id === id);
    if (row !== undefined) await this.view.reveal(row, options);
  }

  dispose(): void {
    this.parts.dispose();
  }

  private rowsBelow(parent: Shown | undefined): readonly Shown[] {
    if (parent === undefined) return this.source.rows();
    const { children, below } = this.latest.get(parent) ?? parent;
    return children ?? below?.() ?? [];
  }

  /** Refreshes only what changed, because a refresh closes tooltips. A hidden view reloads when it is shown again. */
  private show(): void {
    this.source.renew?.(this.view);
    if (this.view.visible) this.refreshBelow(undefined);
    else this.refresh(undefined);
  }

  /** Fires at most once until VS Code fetches the rows: further events would make a busy window start over. */
  private refresh(parent: Shown | undefined): void {
    if (this.sent.delete(parent ?? this)) this.emitter.fire(parent);
  }

  private refreshBelow(parent: Shown | undefined): void {
    const before = this.sent.get(parent ?? this);
    if (before === undefined) return;
    const rows = this.rowsBelow(parent);
    if (JSON.stringify(rows) !== JSON.stringify(before)) return this.refresh(parent);
    before.forEach((row, at) => {
      this.latest.set(row, rows[at] ?? row);
      this.refreshBelow(row);
    });
  }
}

/** More than a tree shows at one time. */
const CLICKS_MAX = 5_000;

/**
 * VS Code gives a command with arguments a new id at each refresh, and a click on the old one is lost. So each
 * click is a command of its own, without arguments.
 */
class Clicks implements vscode.Disposable {
  /** Ordered from least to most recently shown. */
  private readonly commands = new Map<string, vscode.Disposable>();

  constructor(private readonly viewId: string) {}

  commandFor(click: NonNullable<BaseRow["click"]>): string {
    const id = `_${this.viewId} ${JSON.stringify(click)}`;
    const command =
      this.commands.get(id) ??
      vscode.commands.registerCommand(id, () => vscode.commands.executeCommand(...click));
    this.commands.delete(id);
    this.commands.set(id, command);
    this.keep(CLICKS_MAX);
    return id;
  }

  dispose(): void {
    this.keep(0);
  }

  private keep(count: number): void {
    for (const [id, command] of this.commands) {
      if (this.commands.size <= count) return;
      command.dispose();
      this.commands.delete(id);
    }
  }
}

function plainText({ label, description }: BaseRow, between: string): string {
  return description === "" ? label : label + between + description;
}

/** Between two refreshes of a view, ms. */
const REFRESH_MS = 250;

/** Combines a burst of requests into one run, at most four times a second. */
export class Refresh implements vscode.Disposable {
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly run: () => void) {}

  soon(): void {
    this.timer ??= setTimeout(() => {
      this.timer = undefined;
      this.run();
    }, REFRESH_MS);
  }

  dispose(): void {
    clearTimeout(this.timer);
  }
}

/**
 * As much of VS Code as it takes to activate the built extension in a test: a workspace, what is stored, tree views,
 * commands and messages. Everything else is there and empty.
 */
import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { readFile, stat, writeFile } from "node:fs/promises";
import Module, { createRequire } from "node:module";
import path from "node:path";
import type * as vscode from "vscode";
import type { LanekeeperApi } from "../../../extension/types.d.ts";
import { TITLES } from "../../../extension/workbench/storedState.ts";
import type { FromExtension, PostedPush } from "../../../webview/protocol.ts";
import { standIn } from "./standIn.ts";

type Listener = (event: unknown) => void;
type Values = Readonly<Record<string, unknown>>;

export interface Stored {
  readonly workspace?: Values;
  readonly global?: Values;
  readonly secrets?: Readonly<Record<string, string>>;
}

interface Extension {
  activate(context: unknown): LanekeeperApi;
  deactivate(): Promise<void>;
}

export class Editor {
  /** Messages that the user saw, in order. */
  readonly said: string[] = [];
  /** What the dashboard that was opened last was sent. */
  readonly pushed: PostedPush[] = [];
  private page: (request: unknown) => Promise<void> = () => Promise.resolve();
  private readonly errors = new Map<number, string>();
  private requests = 0;
  readonly workspaceState: Memento;
  readonly globalState: Memento;
  readonly secrets: Secrets;
  private readonly trees = new Map<string, vscode.TreeDataProvider<unknown>>();
  private readonly commands = new Map<string, (...words: unknown[]) => unknown>();
  private readonly documents: Document[] = [];
  private readonly changes = new Emitter();
  private readonly subscriptions: Disposable[] = [];
  private readonly extension: Extension;
  readonly api: LanekeeperApi;

  constructor(
    private readonly folder: string,
    stored: Stored = {},
    private readonly settings: Values = {},
  ) {
    this.workspaceState = new Memento(stored.workspace);
    this.globalState = new Memento(stored.global);
    this.secrets = new Secrets(stored.secrets);
    const bundle = path.resolve("dist/extension.cjs");
    const require = createRequire(bundle);
    const vscode = this.vscode();
    const loader = Module as unknown as { _load: (id: string, ...rest: unknown[]) => unknown };
    const load = loader._load;
    loader._load = (id, ...rest) => (id === "vscode" ? vscode : load(id, ...rest));
    // Each editor has an extension of its own.
    for (const file of Object.keys(require.cache))
      if (path.dirname(file) === path.dirname(bundle)) Reflect.deleteProperty(require.cache, file);
    this.extension = require(bundle) as Extension;
    const { workspaceState, globalState, secrets, subscriptions } = this;
    const extensionUri = Uri.file(path.resolve("."));
    const context = {
      extension: { extensionUri, packageJSON: { version: "0.0.0" } },
      workspaceState,
      globalState,
      secrets,
      subscriptions,
      extensionUri,
      globalStorageUri: Uri.file(path.resolve("out/state/editor")),
    };
    this.api = this.extension.activate(withRest(context));
  }

  /** Runs a command as a click does. */
  run(command: string, ...words: unknown[]): Promise<unknown> {
    return Promise.resolve(this.commands.get(command)?.(...words));
  }

  /** Sends a request as the dashboard that was opened last. Returns the error; "" if there was none. */
  async ask(request: string, params: unknown = {}): Promise<string> {
    const id = (this.requests += 1);
    await this.page({ id, request, params });
    return this.errors.get(id) ?? "";
  }

  /** The rows of a tree view below another one, as the commands get them. */
  async children(view: string, parent?: unknown): Promise<readonly object[]> {
    return ((await this.trees.get(view)?.getChildren(parent)) ?? []) as object[];
  }

  /** All rows of a tree view as `label: description`, those below others too. */
  async rows(view: string, parent?: unknown): Promise<string[]> {
    const tree = this.trees.get(view);
    const rows = await this.children(view, parent);
    const shown = await Promise.all(
      rows.map(async (row) => {
        const { label, description } = (await tree?.getTreeItem(row)) as {
          label: string;
          description: string;
        };
        return [`${label}: ${description}`, ...(await this.rows(view, row))];
      }),
    );
    return shown.flat();
  }

  /** The tooltips of a tree view's top rows. */
  async tooltips(view: string): Promise<unknown[]> {
    const tree = this.trees.get(view);
    if (tree === undefined) return [];

    const rows = await this.children(view, undefined);
    return Promise.all(
      rows.map(async (row) => {
        const item = await tree.getTreeItem(row);
        return (await tree.resolveTreeItem?.(item, row, {} as vscode.CancellationToken))?.tooltip;
      }),
    );
  }

  /** The findings in a file of the workspace. */
  lint(file: string): Promise<readonly vscode.Diagnostic[]> {
    const uri: unknown = Uri.file(path.join(this.folder, file));
    return this.api.lint(uri as vscode.Uri);
  }

  /** Closes the window. */
  async close(): Promise<void> {
    await this.extension.deactivate();
    for (const each of this.subscriptions) each.dispose();
    // Each entry that is stored needs a title, and with that a sample in `fixtures/stored`.
    for (const entry of [...this.workspaceState.keys(), ...this.globalState.keys()])
      assert(entry === "lanekeeper.versions" || entry in TITLES, `${entry} is missing in TITLES`);
  }

  private webview(): object {
    return {
      cspSource: "",
      asWebviewUri: (uri: Uri) => uri,
      onDidReceiveMessage: (listener: Editor["page"]) => (this.page = listener),
      postMessage: (message: FromExtension) => {
        if (message.kind === "error") this.errors.set(message.id, message.message);
        if (message.kind === "update") {
          this.pushed.push(...message.pushes);
          queueMicrotask(() => void this.page({ received: message.number }));
        }
        return Promise.resolve(true);
      },
    };
  }

  private vscode(): unknown {
    const api = { activate: () => Promise.resolve(this.api) };
    const say = (message: string): Promise<undefined> => {
      this.said.push(message);
      return Promise.resolve(undefined);
    };
    const uri = Uri.file(this.folder);
    const workspaceFolders = [{ uri, name: path.basename(this.folder), index: 0 }];
    return withRest({
      ...{ Uri, Position, Range, Diagnostic, TreeItem, WorkspaceEdit, EventEmitter: Emitter, Disposable },
      l10n: {
        t: (text: string, ...values: unknown[]) =>
          text.replace(/\{(\d+)\}/g, (_, at: string) => String(values[Number(at)])),
      },
      extensions: { getExtension: () => api },
      commands: withRest({
        registerCommand: (id: string, run: () => unknown) => {
          this.commands.set(id, run);
          return new Disposable();
        },
        executeCommand: (id: string, ...words: unknown[]) => this.run(id, ...words),
      }),
      window: withRest({
        showInformationMessage: say,
        // The user agrees to what a dialog asks.
        showWarningMessage: (text: string, options?: vscode.MessageOptions, yes?: string) =>
          options?.modal === true ? say(text).then(() => yes) : say(text),
        showErrorMessage: say,
        withProgress: (_where: unknown, work: () => unknown) => work(),
        // The user takes what is offered first.
        showQuickPick: (items: readonly unknown[]) => Promise.resolve(items[0]),
        createWebviewPanel: () =>
          withRest({ title: "", visible: true, active: true, webview: this.webview() }),
        createTreeView: (id: string, options: vscode.TreeViewOptions<unknown>) => {
          this.trees.set(id, options.treeDataProvider);
          return withRest({ visible: true, selection: [] });
        },
      }),
      workspace: withRest({
        isTrusted: true,
        workspaceFile: undefined,
        workspaceFolders,
        textDocuments: this.documents,
        getWorkspaceFolder: ({ path: file }: Uri) =>
          file.startsWith(`${uri.path}/`) ? workspaceFolders[0] : undefined,
        asRelativePath: ({ fsPath }: Uri) => path.relative(this.folder, fsPath),
        getConfiguration: (section?: string) => ({
          get: (name: string, otherwise: unknown) =>
            this.settings[section === undefined ? name : `${section}.${name}`] ?? otherwise,
        }),
        onDidChangeTextDocument: this.changes.event,
        fs: withRest({
          stat: ({ fsPath }: Uri) => stat(fsPath),
          readFile: ({ fsPath }: Uri) => readFile(fsPath),
          writeFile: ({ fsPath }: Uri, bytes: Uint8Array) => writeFile(fsPath, bytes),
        }),
        openTextDocument: (file: Uri) => Promise.resolve(new Document(file, textOf(file))),
        applyEdit: ({ inserted }: WorkspaceEdit) => {
          for (const [file, text] of inserted) {
            const document = new Document(file, text + textOf(file));
            this.documents.push(document);
            this.changes.fire({ document });
          }
          return Promise.resolve(true);
        },
      }),
    });
  }
}

/** The object's own fields, and emptiness for all others. */
function withRest(fields: object): object {
  const rest = standIn() as Record<PropertyKey, unknown>;
  return new Proxy(fields, {
    get: (target, key) => (Reflect.has(target, key) ? (Reflect.get(target, key) as unknown) : rest[key]),
    getPrototypeOf: () => rest,
  });
}

/** Keeps copies, as VS Code does, which writes JSON to disk. */
export class Memento {
  private readonly values: Map<string, unknown>;

  constructor(values: Values = {}) {
    this.values = new Map(Object.entries(copy(values) as Values));
  }

  readonly keys = (): string[] => [...this.values.keys()];
  readonly get = (key: string, otherwise?: unknown): unknown =>
    this.values.has(key) ? copy(this.values.get(key)) : otherwise;
  readonly update = (key: string, value: unknown): Promise<void> => {
    if (value === undefined) this.values.delete(key);
    else this.values.set(key, copy(value));
    return Promise.resolve();
  };
}

export class Secrets {
  private readonly values: Map<string, string>;

  constructor(values: Readonly<Record<string, string>> = {}) {
    this.values = new Map(Object.entries(values));
  }

  readonly keys = (): Promise<string[]> => Promise.resolve([...this.values.keys()]);
  readonly get = (key: string): Promise<string | undefined> => Promise.resolve(this.values.get(key));
  readonly store = (key: string, value: string): Promise<void> =>
    Promise.resolve(void this.values.set(key, value));
  readonly delete = (key: string): Promise<void> => Promise.resolve(void this.values.delete(key));
  readonly onDidChange = (): Disposable => new Disposable();
}

function copy(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value)) as unknown;
}

/** Nothing for a document that was never saved. */
function textOf({ fsPath }: Uri): string {
  return existsSync(fsPath) ? readFileSync(fsPath, "utf8") : "";
}

class Disposable {
  static from(...all: readonly { dispose(): unknown }[]): Disposable {
    return new Disposable(() => all.forEach((each) => each.dispose()));
  }

  constructor(readonly dispose: () => void = () => undefined) {}
}

export class Emitter {
  private readonly listeners = new Set<Listener>();
  readonly event = (listener: Listener, self?: unknown): Disposable => {
    const bound: Listener = (event) => listener.call(self, event);
    this.listeners.add(bound);
    return new Disposable(() => this.listeners.delete(bound));
  };
  readonly fire = (event: unknown): void => {
    for (const listener of [...this.listeners]) listener(event);
  };
  readonly dispose = (): void => this.listeners.clear();
}

class Uri {
  static file(name: string): Uri {
    return new Uri("file", name);
  }
  static parse(text: string): Uri {
    const [scheme = "", ...rest] = text.split(":");
    return new Uri(scheme, rest.join(":"));
  }
  static joinPath(uri: Uri, ...parts: string[]): Uri {
    return new Uri(uri.scheme, path.posix.join(uri.path, ...parts));
  }

  constructor(
    readonly scheme: string,
    readonly path: string,
  ) {}

  get fsPath(): string {
    return this.path;
  }
  with({ scheme }: { readonly scheme: string }): Uri {
    return new Uri(scheme, this.path);
  }
  toString(): string {
    return `${this.scheme}:${this.path}`;
  }
}

class Position {
  constructor(
    readonly line: number,
    readonly character: number,
  ) {}
}

class Range {
  readonly start: Position;
  readonly end: Position;
  constructor(line: number, character: number, endLine: number, endCharacter: number) {
    this.start = new Position(line, character);
    this.end = new Position(endLine, endCharacter);
  }
}

class Diagnostic {
  constructor(
    readonly range: Range,
    readonly message: string,
    readonly severity: number,
  ) {}
}

class TreeItem {
  constructor(readonly label: string) {}
}

class WorkspaceEdit {
  readonly inserted = new Map<Uri, string>();
  /** At the beginning of a file. */
  insert(uri: Uri, _at: Position, text: string): void {
    this.inserted.set(uri, text);
  }
}

class Document {
  readonly version = 2;
  readonly isDirty = true;
  constructor(
    readonly uri: Uri,
    private readonly text: string,
  ) {}
  readonly getText = (): string => this.text;
}

export interface BootOptions {
  readonly folder: string;
  readonly settings?: Readonly<Record<string, unknown>>;
  readonly keybindings?: readonly object[];
  readonly port?: number;
  readonly host?: string;
  readonly vsix?: string;
  readonly extension?: string;
  readonly trusted?: boolean;
  readonly builtIns?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly wrapper?: readonly string[];
  readonly runsTests?: boolean;
}
export interface BootedServer {
  readonly port: number;
  /** Id of the server, and of the process group with all of its processes. */
  readonly pid: number;
  readonly dataFolder: string;
  url(payload?: readonly (readonly [string, string])[]): string;
  stop(): Promise<void>;
}
export const VSCODE_VERSION: string;
export function installServer(say: (step: string) => void, version?: string): Promise<string>;
export function bootServer(server: string, options: BootOptions): Promise<BootedServer>;
export function cleanEnvironment(extra?: Readonly<Record<string, string>>): NodeJS.ProcessEnv;

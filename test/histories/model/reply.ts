export interface Reply {
  /** 0 if nothing listens. */
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: string;
  /** The same object until the agent restarts. */
  readonly connection?: object;
  /** How long the agent holds the request first, unless things change meanwhile. */
  readonly afterS?: number;
}

export const REFUSED: Reply = { status: 0, body: "" };
export const HANGS: Reply = { ...REFUSED, afterS: Infinity };

export function json(value: unknown, status = 200): Reply {
  return { status, body: JSON.stringify(value) };
}

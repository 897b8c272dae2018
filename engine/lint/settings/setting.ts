/** One row of the table of settings. */

export type SettingType =
  | "boolean"
  | "number"
  /** At most 65535. In Consul, -1 turns the listener off. */
  | "port"
  | "text"
  /** `"1m30s"`. */
  | "duration"
  | "absolutePath"
  | "uuid"
  /** One IP address. Like the next four, it may be an address template such as `{{ GetPrivateIP }}`, except in Serf. */
  | "ip"
  /** IP addresses or Unix sockets, with spaces between them. */
  | "ips"
  /** An IP address or a host name. */
  | "host"
  /** The same, with an optional port. */
  | "hostPort"
  /** An address of which only the template is checked. */
  | "template"
  /** A host with a port. */
  | "socket"
  | "list"
  /** A list of addresses to join. */
  | "joins"
  /** Holds the settings whose paths start with its own. */
  | "block"
  /** A block that isn't judged, because the user or a plugin chooses its content. */
  | "free";

export interface Setting {
  readonly type: SettingType;
  /** The only values that the agent accepts. */
  readonly values?: readonly string[];
  /** New versions add values, so an unfamiliar one may be right. */
  readonly isExtended?: true;
  readonly ignoresCase?: true;
  /** The text has several of the `values`, with commas between them. */
  readonly hasCommas?: true;
  readonly range?: readonly [min: number, max: number];
  /** Supported versions before this one accept more than the `range`. */
  readonly rangeSince?: string;
  /** The agent reads the value only if this other setting is there. */
  readonly readWith?: string;
  /** The path of the setting that newer versions have in its place. */
  readonly replacedBy?: string;
  /** The last version that accepts it, if later supported ones don't. */
  readonly lastVersion?: string;
  /** No supported version accepts it. */
  readonly isRemoved?: true;
  /** It decides which pool the agent joins, or as what member. */
  readonly decidesPool?: true;
  /** It shows that a file is this product's config: by itself, or together with another setting. */
  readonly identifies?: "alone" | "withOthers";
}

/** Settings by their dotted path, such as `"ports.serf_lan": "port"`. The blocks on a path need no rows of their own. */
export type SettingTable = Readonly<Record<string, SettingType | Setting>>;

export function inBlock<T>(block: string, rows: Readonly<Record<string, T>>): Record<string, T> {
  return Object.fromEntries(Object.entries(rows).map(([name, row]) => [`${block}.${name}`, row]));
}

/** `tls.defaults` of `tls.defaults.ca_file`; `""` at the top level. */
export function blockOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf(".")));
}

/** `ca_file` of `tls.defaults.ca_file`. */
export function nameOf(path: string): string {
  return path.slice(path.lastIndexOf(".") + 1);
}

/** How a value is written in a file. */
export type Shape = "boolean" | "number" | "string" | "list" | "object";

export function shapeOf({ type }: Setting): Shape {
  switch (type) {
    case "boolean":
      return "boolean";
    case "number":
    case "port":
      return "number";
    case "list":
    case "joins":
      return "list";
    case "block":
    case "free":
      return "object";
    default:
      return "string";
  }
}

/** Why a value doesn't fit its setting. */
export interface ValueProblem {
  /** Completes “The setting needs …”. */
  readonly needs: string;
  /** A version that is newer than the table may accept the value. */
  readonly isExtended?: boolean;
  /** Versions before this one accept the value. */
  readonly since?: string;
  /** The value that was probably meant. */
  readonly repair?: string | number | boolean | readonly string[] | undefined;
}

/** The error for a stored file in a newer format. Such a file is neither read nor changed. */
import { t } from "./message.ts";

/** Undefined if this release, whose format is `known`, can read `version`. */
export function newerFormat(version: unknown, known: number): string | undefined {
  return typeof version === "number" && version > known
    ? t`a newer Lanekeeper wrote it, in format ${version}, and this one reads format ${known}; it is left as it is`
    : undefined;
}

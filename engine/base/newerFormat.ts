/** What every reader of stored files says about one of a newer format, which it neither reads nor changes. */
import { t } from "./message.ts";

/** Undefined if this release, whose format is `known`, can read it. */
export function newerFormat(version: unknown, known: number): string | undefined {
  return typeof version === "number" && version > known
    ? t`a newer Lanekeeper wrote it, in format ${version}, and this one reads format ${known}; it is left as it is`
    : undefined;
}

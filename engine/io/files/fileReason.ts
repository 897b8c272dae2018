/** Says in words why a file operation failed. */
import { t } from "../../base/message.ts";

export function reasonOf(error: unknown): string {
  const code = (error as NodeJS.ErrnoException).code;
  const words: Readonly<Record<string, string>> = {
    ENOSPC: t`the disk is full`,
    EDQUOT: t`the quota of this user is used up`,
    EFBIG: t`there is no room for a file of this size`,
    EROFS: t`the file system is read-only`,
    EACCES: t`there is no permission to do so`,
    EPERM: t`there is no permission to do so`,
    EEXIST: t`there is a file already`,
    ENOENT: t`there is no such folder or file`,
    EISDIR: t`it is a folder`,
    ENOTDIR: t`a part of its path isn't a folder`,
  };
  return words[code ?? ""] ?? (error instanceof Error ? error.message : String(error));
}

/** The dashboard's login: a secret in a file of the state folder. Deleting the file ends all logins. */
import { randomBytes, timingSafeEqual } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { t } from "../../base/message.ts";
import { reasonOf } from "../../io/files/fileReason.ts";
import { replaceFile } from "../../io/files/stateFolder.ts";
import { passFor } from "../../../webview/browser/contract.ts";
import { warn } from "../../io/log.ts";

const FILE_NAME = "dashboard-login";
const SECRET_FORM = /^[\w-]{32,256}$/;

export class Login {
  readonly challenge = randomText();
  /** Undefined if no folder can be written. */
  file: string | undefined;
  private known = "";
  private temporaryFolder: string | undefined;

  constructor(stateFolder: string) {
    this.file = path.join(stateFolder, FILE_NAME);
    this.known = this.secret();
  }

  /** The file is read each time, and written again if it is gone. */
  secret(): string {
    const { file } = this;
    if (file === undefined) return this.known;

    const stored = storedIn(file);
    if (stored !== undefined) return (this.known = stored);

    if (this.known !== "") warn(t`all logins have ended. The new secret is in ${file}`);
    this.known = randomText();
    try {
      replaceFile(file, `${this.known}\n`);
    } catch (error) {
      warn(
        t`cannot write ${file}: ${reasonOf(error)}. The login lasts only for this run. --state-dir names another folder.`,
      );
      this.file = this.keepForThisRun();
    }
    return this.known;
  }

  admits(pass: string): boolean {
    const given = Buffer.from(pass);
    const right = Buffer.from(passFor(this.secret(), this.challenge));
    return given.length === right.length && timingSafeEqual(given, right);
  }

  end(): void {
    if (this.temporaryFolder !== undefined) rmSync(this.temporaryFolder, { recursive: true, force: true });
  }

  /** A service has no terminal that could show the secret, so it needs some file. */
  private keepForThisRun(): string | undefined {
    try {
      this.temporaryFolder = mkdtempSync(path.join(tmpdir(), "lanekeeper-"));
      const file = path.join(this.temporaryFolder, FILE_NAME);
      replaceFile(file, `${this.known}\n`);
      return file;
    } catch {
      return undefined;
    }
  }
}

/** A secret that is short, or that every user may read, counts as none. Kubernetes gives a volume's files to its group. */
function storedIn(file: string): string | undefined {
  try {
    const isPublic = process.platform !== "win32" && (statSync(file).mode & 0o006) !== 0;
    const text = readFileSync(file, "utf8").trim();
    return SECRET_FORM.test(text) && !isPublic ? text : undefined;
  } catch {
    return undefined;
  }
}

function randomText(): string {
  return randomBytes(24).toString("hex");
}

/**
 * The dashboard's login: a secret in a file of the state folder. Deleting the file ends all logins.
 *
 * The printed link has a code instead, which works once. The browser gets a key for it that is derived from the secret,
 * so that this login also outlasts a restart and ends with the file.
 */
import { randomBytes, timingSafeEqual } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { t } from "../../base/message.ts";
import { reasonOf } from "../../io/files/fileReason.ts";
import { replaceFile } from "../../io/files/replaceFile.ts";
import { isStorageDown } from "../../io/files/stateFolder.ts";
import { linkKeyFor, masked, passFor, proofFor, type Welcome } from "../../../webview/browser/contract.ts";
import { warn } from "../../io/log.ts";

const FILE_NAME = "dashboard-login";
const SECRET_FORM = /^[\w-]{32,256}$/;

export class Login {
  readonly challenge = randomText();
  /** Undefined if no folder can be written. */
  file: string | undefined;
  private known = "";
  private code: string | undefined;
  /** Set once the folder has shown that it can't keep a file private. */
  private lacksModes = false;
  private temporaryFolder: string | undefined;

  constructor(stateFolder: string) {
    this.file = path.join(stateFolder, FILE_NAME);
    this.known = this.secret();
  }

  /** The file is read each time, and written again if it is gone. */
  secret(): string {
    const { file } = this;
    if (file === undefined) return this.known;

    const stored = this.storedIn(file);
    if (stored !== this.known) this.code = undefined;
    if (stored !== undefined) return (this.known = stored);

    if (this.known !== "") warn(t`all logins have ended. The new secret is in ${file}`);
    this.known = randomText();
    try {
      replaceFile(file, `${this.known}\n`);
      // Warns at the start if the folder has no modes.
      this.isExposed(file);
    } catch (error) {
      warn(
        t`cannot write ${file}: ${reasonOf(error)}. The login lasts only for this run. --state-dir names another folder.`,
      );
      this.file = this.keepForThisRun();
    }
    return this.known;
  }

  /** The code for a link. It replaces an earlier one. */
  newCode(): string {
    this.secret();
    return (this.code = randomText());
  }

  /** Whether the pass is that of a browser that has logged in. */
  admits(pass: string): boolean {
    return this.lastingKeys().some((key) => this.fits(pass, key));
  }

  mayLogIn(pass: string): boolean {
    return this.admits(pass) || this.fits(pass, this.code);
  }

  /** Undefined if the pass is wrong. Uses up the code, if the pass was made from it. */
  logIn(pass: string, nonce: string): Pick<Welcome, "proof" | "maskedKey"> | undefined {
    const key = [...this.lastingKeys(), this.code].find((each) => this.fits(pass, each));
    if (key === undefined) return undefined;

    const proof = proofFor(key, nonce);
    if (key !== this.code) return { proof };
    this.code = undefined;
    return { proof, maskedKey: masked(linkKeyFor(this.known), key) };
  }

  end(): void {
    if (this.temporaryFolder !== undefined) rmSync(this.temporaryFolder, { recursive: true, force: true });
  }

  private lastingKeys(): string[] {
    const secret = this.secret();
    return [secret, linkKeyFor(secret)];
  }

  private fits(pass: string, key: string | undefined): boolean {
    if (key === undefined) return false;
    const given = Buffer.from(pass);
    const right = Buffer.from(passFor(key, this.challenge));
    return given.length === right.length && timingSafeEqual(given, right);
  }

  /** A secret that is short, or that was exposed, counts as none. */
  private storedIn(file: string): string | undefined {
    try {
      const text = readFileSync(file, "utf8").trim();
      return SECRET_FORM.test(text) && !this.isExposed(file) ? text : undefined;
    } catch (error) {
      return isStorageDown(error) && this.known !== "" ? this.known : undefined;
    }
  }

  /** Whether the file is open to all users, and a new one wouldn't be. An SMB share shows one mode for all files. */
  private isExposed(file: string): boolean {
    if (this.lacksModes || !isPublic(file)) return false;

    const probe = `${file}.probe`;
    replaceFile(probe, "");
    this.lacksModes = isPublic(probe);
    rmSync(probe);
    if (this.lacksModes)
      warn(
        t`every user of this machine can read ${file} and log in, because its volume ignores file modes. Mount it with file_mode=0600 or fmask=0177, or give --state-dir another folder.`,
      );
    return !this.lacksModes;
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

/** The group doesn't count, because Kubernetes gives a volume's files to it. */
function isPublic(file: string): boolean {
  return process.platform !== "win32" && (statSync(file).mode & 0o006) !== 0;
}

function randomText(): string {
  return randomBytes(24).toString("hex");
}

/** The real apt-get, on two signed repositories in a folder: a mirror that has dropped a suite, and an archive that has it. */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";

const MAKE_REPOSITORIES = String.raw`
  mkdir -p mirror archive/dists/old/main/binary-all package/DEBIAN package/usr/bin
  mkdir -m 700 keys
  printf 'Package: agent\nVersion: 1\nArchitecture: all\nMaintainer: none\nDescription: none\n' >package/DEBIAN/control
  echo archived >package/usr/bin/agent
  dpkg-deb --build package archive/agent.deb

  cd archive
  sum() { sha256sum "$1" | cut -d ' ' -f 1; }
  list=dists/old/main/binary-all/Packages
  { cat ../package/DEBIAN/control; echo "Filename: agent.deb"; echo "Size: $(wc -c <agent.deb)"; echo "SHA256: $(sum agent.deb)"; } >$list
  printf 'Suite: old\nDate: %s\nArchitectures: all\nComponents: main\nSHA256:\n %s %s main/binary-all/Packages\n' \
    "$(date -Ru)" "$(sum $list)" "$(wc -c <$list)" >dists/old/Release

  export GNUPGHOME=../keys
  gpg --batch --passphrase '' --quick-generate-key archive ed25519
  gpg --export >../archive.gpg
  gpg --clearsign --output dists/old/InRelease dists/old/Release
  gpgconf --kill gpg-agent`;

const hasTools = spawnSync("sh", ["-c", "command -v apt-get && command -v gpg"]).status === 0;

describe.skipIf(!hasTools)("fetching a package of an old suite", () => {
  let folder = "";
  beforeAll(() => {
    folder = mkdtempSync(path.join(tmpdir(), "lk-fetch-"));
    execFileSync("sh", ["-ec", MAKE_REPOSITORIES], { cwd: folder, stdio: "pipe" });
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  function fetch(into: string, repositories: readonly string[], keyring = `${folder}/archive.gpg`) {
    const mirrors = repositories.map((name) => `copy:${folder}/${name}`).join(" ");
    const env = { ...process.env, DEBIAN_MIRRORS: mirrors, DEBIAN_KEYRING: keyring };
    const words = ["test/support/agents/fetch.sh", "old", path.join(folder, into), "agent"];
    return spawnSync("sh", words, { env, encoding: "utf8" });
  }

  it("finds it in the archive once the mirror has dropped it", () => {
    const { status, stderr } = fetch("found", ["mirror", "archive"]);
    expect(status, stderr).toBe(0);
    expect(readFileSync(path.join(folder, "found/usr/bin/agent"), "utf8")).toBe("archived\n");
  });

  it("fails and leaves nothing if nobody has it", () => {
    const { status, stderr } = fetch("missing", ["mirror"]);
    expect([status, existsSync(path.join(folder, "missing"))]).toEqual([1, false]);
    expect(stderr).toContain("no Debian mirror has agent in old");
  });

  it("takes nothing from an archive whose signature it can't check", () => {
    expect(fetch("unsigned", ["archive"], "/dev/null").status).toBe(1);
  });
});

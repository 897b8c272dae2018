/**
 * Installs the agents and tools that tests run against, as root on Debian; elsewhere it says what is missing.
 *
 *   node test/support/agents/install.mjs [--full]
 */
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";

const full = process.argv.includes("--full");

/** firewalld and the Python packages that it needs. */
const FIREWALLD = [
  "firewalld",
  "python3-firewall",
  "python3-nftables",
  "python3-dbus",
  "python3-gi",
  "gir1.2-glib-2.0",
  "libgirepository-1.0-1",
  "libdbus-1-3",
];

process.exitCode = installAgents() ? 0 : 1;

/** Installs what is missing if we may, else says what it is; tests that need it are skipped with a reason. */
function installAgents() {
  // Debian has no Nomad.
  const isNomadThere = installFromConda(".vscode-test/agents/nomad", "nomad");
  return installFromDebian() && isNomadThere;
}

/** Packages of conda-forge in a folder of their own. The last one has a program of its name. */
function installFromConda(folder, ...names) {
  if (existsSync(`${folder}/bin/${names.at(-1)}`)) return true;
  const words = ["create", "-y", "-q", "-p", folder, "-c", "conda-forge", ...names];
  const program = ["micromamba", "mamba", "conda"].find(onPath);
  // Tried twice, since a download may break off.
  if (program !== undefined) return run(program, words) || run(program, words);
  console.log(`missing: ${names.join(" ")}. With micromamba installed: micromamba ${words.join(" ")}`);
  return true;
}

function installFromDebian() {
  const wanted = {
    serf: "serf",
    "chromium-headless-shell": "chromium-headless-shell",
    nft: "nftables",
    iptables: "iptables",
    ip: "iproute2",
    conntrack: "conntrack",
    shellcheck: "shellcheck",
    jq: "jq",
    curl: "curl",
    unzip: "unzip",
    "dbus-daemon": "dbus",
    ssh: "openssh-client",
    // ufw stays off until it is enabled, which the tests do only in network namespaces.
    ...(full ? { ufw: "ufw", "ansible-playbook": "ansible-core" } : {}),
    ...(full ? { zsh: "zsh", fish: "fish", buildah: "buildah", "systemd-analyze": "systemd" } : {}),
  };
  const missing = Object.entries(wanted)
    .filter(([command]) => !onPath(command))
    .map(([, name]) => name);
  const debian = process.platform === "linux" && onPath("apt-get");
  const root = process.getuid?.() === 0;
  if (missing.length > 0 && !(debian && root)) {
    console.log(`missing: ${missing.join(" ")}. On Debian: sudo apt-get install ${missing.join(" ")}`);
    return true;
  }
  const apt = { DEBIAN_FRONTEND: "noninteractive" };
  if (missing.length > 0) {
    if (!run("apt-get", ["update", "-qq"])) return false;
    const words = ["install", "-y", "-qq", "--no-install-recommends", ...missing];
    if (!run("apt-get", words, apt)) return false;
  }
  if (!debian || !root) return true;

  // Debian 11 was the last to have Consul. Without it the scenes skip, which is a failure under REQUIRE, as in CI.
  if (process.env.CONSUL === undefined && !unpacked("bullseye", ".vscode-test/agents/consul", "consul"))
    console.log("missing: consul. Name one of your own: CONSUL=/path/to/consul npm test");
  return (
    unpacked("trixie", ".vscode-test/agents/serf-0.10", "serf") &&
    // Labels came with Alertmanager 0.26.
    unpacked("trixie", ".vscode-test/agents/alertmanager", "prometheus-alertmanager") &&
    // Only unpacked: installing it would start it and change this machine's own firewall.
    unpacked(suiteHere(), ".vscode-test/agents/firewalld", ...FIREWALLD) &&
    // Only unpacked too: no SSH server starts on this machine.
    unpacked(suiteHere(), ".vscode-test/agents/sshd", "openssh-server", "libwrap0") &&
    (!full || installPlatforms())
  );
}

/** What judges files for other platforms: over 2 GB on disk, so only for the full run. */
function installPlatforms() {
  const names = [
    "kubernetes-server",
    "kubernetes-client",
    "etcd",
    "docker-compose",
    "opentofu",
    "actionlint",
  ];
  const deployment = ["terraform-provider-aws", "moto", "kubernetes-helm", "pre-commit"];
  return (
    unpacked(suiteHere(), ".vscode-test/agents/prometheus", "prometheus") &&
    unpacked(suiteHere(), ".vscode-test/agents/seccomp", "python3-seccomp") &&
    unpacked(suiteHere(), ".vscode-test/agents/nginx", "nginx") &&
    installFromConda(".vscode-test/agents/platforms", ...names) &&
    installFromConda(".vscode-test/agents/deployment", ...deployment)
  );
}

/** Unpacks packages of a Debian suite into a folder, without installing them. */
function unpacked(suite, folder, ...names) {
  return existsSync(folder) || run("sh", ["test/support/agents/fetch.sh", suite, folder, ...names]);
}

/** This machine's Debian suite, such as bookworm: firewalld has to fit the system's Python. */
function suiteHere() {
  return /^VERSION_CODENAME=(\w+)$/m.exec(readFileSync("/etc/os-release", "utf8"))?.[1] ?? "stable";
}

function onPath(command) {
  return (process.env.PATH ?? "").split(":").some((folder) => existsSync(path.join(folder, command)));
}

function run(command, words, extra = {}) {
  const env = { ...process.env, ...extra };
  return spawnSync(command, words, { stdio: ["ignore", "inherit", "inherit"], env }).status === 0;
}

/**
 * Starts a real firewalld, with a bus of its own, on a host of a lab. It is unpacked beside the system's packages, so
 * that nothing is installed or started on the machine itself. `ip netns exec` keeps its rules in the host's namespace.
 */
import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { eventually } from "../support/agents/agents.ts";
import type { Lab } from "./lab.ts";

const PLACE = path.resolve(".vscode-test/agents/firewalld/usr");

/** Why firewalld can't be started here; undefined if it can. */
export const firewalldObstacle = existsSync(path.join(PLACE, "sbin/firewalld"))
  ? undefined
  : "firewalld was not unpacked; npm test does it, as root on Debian";

/** Environment for commands on a host with firewalld: `firewall-cmd` is in `bin` of the folder where they run. */
export const FIREWALLD_ENV = { PATH: `./bin:${process.env["PATH"] ?? ""}` };

const BUS = (socket: string): string => `<busconfig>
  <type>system</type>
  <listen>unix:path=${socket}</listen>
  <auth>EXTERNAL</auth>
  <policy context="default">
    <allow user="*"/><allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/>
  </policy>
</busconfig>
`;

export async function startFirewalld(lab: Lab, host: string): Promise<void> {
  const folder = path.join(lab.folder, host);
  for (const name of ["bin", "firewalld"]) mkdirSync(path.join(folder, name), { recursive: true });
  const socket = path.join(folder, "bus");
  lab.start(host, `${host} bus`, "dbus-daemon", [
    `--config-file=${lab.write(host, "bus.conf", BUS(socket))}`,
    "--nofork",
  ]);
  await eventually(`the bus of ${host}: ${lab.log(`${host} bus`)}`, () =>
    Promise.resolve(existsSync(socket)),
  );
  const words = environment(socket);
  lab.start(host, `${host} firewalld`, "env", [
    ...words,
    "/usr/bin/python3",
    path.join(PLACE, "sbin/firewalld"),
    "--nofork",
    "--nopid",
    `--system-config=${path.join(folder, "firewalld")}`,
    `--default-config=${path.join(PLACE, "lib/firewalld")}`,
    "--log-target=console",
  ]);
  const command = `#!/bin/sh\nexec env ${words.join(" ")} /usr/bin/python3 ${PLACE}/bin/firewall-cmd "$@"\n`;
  writeFileSync(path.join(folder, "bin/firewall-cmd"), command, { mode: 0o755 });
  let state = "";
  await eventually(
    () => `firewalld of ${host}: ${state} ${lab.log(`${host} firewalld`)}`,
    async () => {
      const { code, stdout, stderr } = await lab.exec(host, "firewall-cmd", ["--state"], FIREWALLD_ENV);
      state = stdout + stderr;
      return code === 0;
    },
  );
}

function environment(socket: string): string[] {
  const lib = path.join(PLACE, "lib");
  const [machine = ""] = readdirSync(lib).filter((name) => name.includes("-linux-"));
  return [
    `DBUS_SYSTEM_BUS_ADDRESS=unix:path=${socket}`,
    `PYTHONPATH=${lib}/python3/dist-packages`,
    `LD_LIBRARY_PATH=${lib}/${machine}`,
    `GI_TYPELIB_PATH=${lib}/${machine}/girepository-1.0`,
  ];
}

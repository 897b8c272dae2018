/** Asks how to verify the servers whose Raft a runbook reads. Certificates are always verified. */
import { t } from "../../webview/l10n.ts";
import { chooseCa, chooseClientCertificate, serverNameProblem } from "../observe/tlsFiles.ts";
import type { KnownTls } from "../pools/pool.ts";
import { inputStep, pickStep, type StepFrame, type StepResult } from "../workbench/quickInput.ts";

export async function askTls(frame: StepFrame, before: KnownTls): Promise<StepResult<KnownTls>> {
  const kept = Object.keys(before).length > 0;
  const items = [
    { label: t`$(verified) As before`, detail: before.caFile ?? "", way: "kept" as const },
    {
      label: t`$(shield) A certificate that this machine trusts`,
      detail: t`signed by a certificate authority that this system trusts`,
      way: "system" as const,
    },
    {
      label: t`$(file) A CA file…`,
      detail: t`PEM, such as consul-agent-ca.pem`,
      way: "ca" as const,
    },
    {
      label: t`$(key) A CA file and a client certificate…`,
      detail: t`needed if the agent sets verify_incoming`,
      way: "client" as const,
    },
  ].filter(({ way }) => kept || way !== "kept");
  const result = await pickStep(frame, t`How should the agent's certificate be verified?`, items);
  if (result.kind !== "next") return result;
  const { way } = result.value;
  if (way === "kept") return { kind: "next", value: before };

  const ca = way === "system" ? {} : await chooseCa();
  const client = ca !== undefined && way === "client" ? await chooseClientCertificate() : {};
  if (ca === undefined || client === undefined) return { kind: "back" };

  const name = await inputStep(frame, {
    prompt: t`Name in the agent's certificate. Leave empty if it is the server's IP address`,
    placeholder: t`such as server.dc1.consul`,
    value: before.serverName ?? "",
    check: serverNameProblem,
  });
  if (name.kind !== "next") return name;
  const serverName = name.value.trim();
  return { kind: "next", value: { ...ca, ...client, ...(serverName && { serverName }) } };
}

/**
 * `unmix plan` reads a pool before there are sides. Its token or auth key is that of the first API that the user names,
 * on whichever side that proves to be.
 */
import { msg, t } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { confirmOwnSide } from "../../../io/files/confirmedAccess.ts";
import type { ApiFlags } from "../../../io/network/access/apiAccess.ts";
import { requestsOf, type ClusterAccess } from "../../../io/network/access/clusterAccess.ts";
import { onlyFor } from "../../../observe/client/connection/secretOwners.ts";
import { ACCESS_OPTIONS } from "../../../remediate/runbook/readings/access.ts";
import type { CaseMember, RunbookCase } from "../../../remediate/runbook/state/case.ts";
import type { Access } from "../../../remediate/runbook/state/journal.ts";
import type { AttachRequest } from "../../../view/requests/poolProtocol.ts";
import { memberRow, type PoolProblem, type PoolView } from "../../../view/pool/poolView.ts";
import { askOnce } from "../../input/askOnce.ts";
import { warn } from "../../../io/log.ts";
import { problemText } from "../../../service/advice/problemText.ts";
import { commonSide, SECRET_FILES } from "./sideSecrets.ts";

const LEFT_OUT = msg`The plan is made without it. \`lanekeeper unmix next\` takes a secret for each side.`;

export class FirstApi {
  private first: { readonly request: AttachRequest; readonly view: PoolView } | undefined;

  /** A further API gets no secret: merged clusters list each other's servers as peers. If it refuses us, it is left out. */
  readonly readViews = async (access: ClusterAccess): Promise<Result<PoolView[], string>> => {
    const requests = requestsOf(access);
    const request = requests.find(({ api }) => api?.kind === "consulHttp" || api?.kind === "serfRpc");
    const view = request && (await askOnce(request));
    if (view?.ok === false) return fail(problemText(view.error));
    this.first = request && view && { request, view: view.value };

    const views: PoolView[] = [];
    for (const answer of await Promise.all(requests.map((each) => this.ask(each)))) {
      if (answer.ok) views.push(answer.value);
      else if (answer.error.cause === "withheld") warn(problemText(answer.error));
      else return fail(problemText(answer.error));
    }
    return ok(views);
  };

  /** Stores the typed secret as that of the first API's side, or not at all if that side is unknown. */
  toRemember(runbookCase: RunbookCase, typed: Access, given: ApiFlags): Access {
    if (this.first === undefined) return typed;
    const { poolId: address, seed } = this.first.request;
    const { members, names } = runbookCase;
    const { tokenFile, authFile, ...rest } = typed;

    const atHost = commonSide(members.filter(({ ip }) => ip === seed.host));
    const side = commonSide(answeringIn(this.first.view, members)) ?? atHost;
    if (side === undefined) return rest;

    // A pipe isn't remembered, and the variables must not stand in for it.
    const isPiped =
      (given.tokenFile ?? given.authFile) !== undefined && (tokenFile ?? authFile) === undefined;
    if (!isPiped) confirmOwnSide(runbookCase, side);

    const option = ACCESS_OPTIONS[SECRET_FILES[tokenFile === undefined ? "rpc" : "http"][side]];
    if (side === "b" && (tokenFile ?? authFile) !== undefined)
      warn(
        t`note: ${address} belongs to ${names.b}, which is side B. The runbook remembers its secret as ${option}`,
      );
    return {
      ...rest,
      ...(side !== atHost && { assign: [`${address}=${side}`] }),
      ...(tokenFile && { [SECRET_FILES.http[side]]: tokenFile }),
      ...(authFile && { [SECRET_FILES.rpc[side]]: authFile }),
    };
  }

  private async ask(request: AttachRequest): Promise<Result<PoolView, PoolProblem>> {
    if (this.first === undefined || request.api === undefined) return askOnce(request);
    const { view } = this.first;
    if (request === this.first.request) return ok(view);

    const cluster = { name: view.info.name, kind: view.info.kind, ips: [], servers: [] };
    return askOnce({ ...request, api: onlyFor(request.api, cluster, LEFT_OUT) });
  }
}

/** Nomad's clients pass the question on, so there it is a server of the same side. */
function answeringIn(view: PoolView, members: readonly CaseMember[]): CaseMember[] {
  const id = view.reporters[0]?.member;
  const self = id === undefined ? undefined : memberRow(view, id);
  return members.filter(({ name, ip }) => name === self?.name && ip === self.ip);
}

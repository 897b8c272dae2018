/**
 * What other extensions get from `getExtension<LanekeeperApi>("lanekeeper.lanekeeper").activate()`. Fields
 * are added, never changed. Nothing here contacts a pool: a provided pool is only listed until a user
 * observes it.
 */
import type * as vscode from "vscode";

/** A pool as in the setting `lanekeeper.pools`, whose schema lists the fields. */
export type ProvidedPool = Readonly<Record<string, unknown>>;

export interface PoolProvider {
  providePools(): vscode.ProviderResult<readonly ProvidedPool[]>;
  /** Fire it to have `providePools` called again. */
  readonly onDidChangePools?: vscode.Event<void>;
}

export interface LanekeeperApi {
  readonly version: 1;
  /** Lists pools that are known elsewhere, such as in an inventory. Users see `id` as their source. */
  registerPoolProvider(id: string, provider: PoolProvider): vscode.Disposable;
  /** Files whose findings changed. */
  readonly onDidChangeFindings: vscode.Event<readonly vscode.Uri[]>;
  /** The findings of one file, linted together with the rest of the workspace; empty while linting is off. */
  lint(uri: vscode.Uri): Promise<readonly vscode.Diagnostic[]>;
}

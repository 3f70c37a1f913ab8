/** All that actions work on. */
import type { LabClient } from '../client/lab-client.ts';
import type { MessageViewBuilder } from '../view/message-view-builder.ts';
import type { LabWorld } from '../world/lab-world.ts';
import type { Operator } from './operator.ts';

export interface Stage {
  readonly world: LabWorld;
  readonly operator: Operator;
  readonly client: LabClient;
  readonly messages: MessageViewBuilder;
}

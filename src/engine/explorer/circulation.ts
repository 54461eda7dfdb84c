/** Finds the messages that may cause each other for ever, without any timer. */
import { cyclicComponents, graphOf } from "./cycles.ts";
import { alternativesOf, type Local, type Message, type Processes } from "./processes.ts";

/**
 * Returns the messages that lie on a cycle of causes among the known steps. Only steps that can repeat count, so a
 * process that passes on only new information does not make a cycle.
 */
export function circulatingMessages({ locals, stimuli }: Processes): ReadonlySet<Message> {
  const caused = new Map<Message, Set<Message>>();
  const deliveriesOf = ({ whole, process, idle }: Local) =>
    whole.flatMap((outcome, id) => {
      const message = stimuli[process]!.items[id]!;
      return message.kind === "message" && outcome !== idle
        ? alternativesOf(outcome!).map((one) => ({ message, outcome: one }))
        : [];
    });
  for (const { items } of locals) {
    const graph = graphOf(items.map((local) => deliveriesOf(local).map(({ outcome }) => outcome.next.id)));
    for (const component of cyclicComponents(graph, () => true)) {
      const members = new Set(component);
      for (const { message, outcome } of component.flatMap((id) => deliveriesOf(items[id]!))) {
        if (!members.has(outcome.next.id)) continue;
        const effects = caused.getOrInsert(message, new Set());
        for (const sent of outcome.batches.flatMap(({ messages }) => messages)) effects.add(sent);
      }
    }
  }
  const messages = [...caused.keys()];
  const nodes = new Map(messages.map((message, node) => [message, node]));
  const graph = graphOf([...caused.values()].map((all) => [...all].map((sent) => nodes.get(sent) ?? -1)));
  return new Set(cyclicComponents(graph, () => true).flatMap((component) => component.map((node) => messages[node]!)));
}

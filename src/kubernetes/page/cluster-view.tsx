import type { Node, Pod } from "../../../models/machinery/kinds/index.ts";
import { nodeStatusOf, podStatusOf, type Status } from "../cluster/driver/status-history.ts";
import type { ClusterSnapshot } from "./cluster.ts";

/** Shows the nodes of a cluster with their pods, as a cluster administrator would see them. */
export function ClusterView({ cluster: { nodes, pods, up, running } }: { readonly cluster: ClusterSnapshot }) {
  const known = new Set(nodes.map(({ metadata }) => metadata.name));
  const elsewhere = pods.filter(({ spec }) => !known.has(spec.nodeName ?? ""));
  const statusesOf = (some: readonly Pod[]) => some.map((pod) => podStatusOf(pod, running.has(pod.metadata.uid ?? "")));
  const boxOf = (node: Node) => {
    const { name } = node.metadata;
    const { tone, text } = nodeStatusOf(node, up.has(name));
    const own = statusesOf(pods.filter((pod) => pod.spec.nodeName === name));
    return <Box key={name} title={name} tone={tone} text={text} pods={own} />;
  };
  return (
    <div class="nodes">
      {nodes.length === 0 && <p class="facts">There are no nodes yet.</p>}
      {nodes.map(boxOf)}
      {elsewhere.length > 0 && <Box title="on no node" tone="bad" text="" pods={statusesOf(elsewhere)} />}
    </div>
  );
}

interface BoxProperties extends Pick<Status, "tone" | "text"> {
  readonly title: string;
  readonly pods: readonly Status[];
}

function Box({ title, tone, text, pods }: BoxProperties) {
  return (
    <div class={`node ${tone}`}>
      <b>{title}</b> <small>{text}</small>
      <ul>
        {pods.map((pod) => (
          <li key={pod.name} class={`pod ${pod.tone}`}>
            {pod.name.replace(/^default\//, "")} <small>{pod.text.replace(/ on \S+$/, "")}</small>
          </li>
        ))}
      </ul>
    </div>
  );
}

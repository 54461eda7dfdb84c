import type { HorizontalPodAutoscaler, Quantity } from "../../../../../models/machinery/kinds/index.ts";
import { quantityText, truncatedList } from "./text.ts";

interface Amount {
  readonly averageUtilization?: number;
  readonly averageValue?: Quantity;
  readonly value?: Quantity;
}

/**
 * The details of one metric of a HorizontalPodAutoscaler: its name, target and current value. A metric holds them in
 * the field that its `type` selects, such as `resource`.
 */
interface Source {
  readonly name?: string;
  readonly target?: Amount;
  readonly current?: Amount;
}

type Metric = { readonly type: string } & { readonly [type: string]: Source | string | undefined };

/**
 * Formats the current values and the targets of an autoscaler's metrics (kubernetes
 * pkg/printers/internalversion/printers.go, formatHPAMetrics).
 */
export function metricsText({ spec, status }: HorizontalPodAutoscaler): string {
  const [wanted, found] = [spec.metrics ?? [], status?.currentMetrics ?? []] as [Metric[], Metric[]];
  const texts = wanted.map((one, i) => metricText(one, found[i]));
  return truncatedList(texts, 2, ", ") || "<none>";
}

function metricText(metric: Metric, status: Metric | undefined): string {
  const field = metric.type.slice(0, 1).toLowerCase() + metric.type.slice(1);
  const { name, target } = (metric[field] ?? {}) as Source;
  const current = (status?.[field] as Source | undefined)?.current;
  const percent = (amount: Amount | undefined, without: string) =>
    amount?.averageUtilization === undefined ? without : `${amount.averageUtilization}%`;
  const quantity = (one: Quantity | undefined) => (one === undefined ? "<unknown>" : quantityText(one));
  const average = `${quantity(current?.averageValue)}/${quantityText(target?.averageValue)}`;
  switch (metric.type) {
    case "Resource":
    case "ContainerResource":
      return target?.averageValue === undefined
        ? `${name}: ${percent(current, "<unknown>")}/${percent(target, "<auto>")}`
        : `${name}: ${average}`;
    case "Pods":
      return average;
    case "Object":
    case "External":
      return target?.averageValue === undefined
        ? `${quantity(current?.value)}/${quantityText(target?.value)}`
        : `${average} (avg)`;
    default:
      return "<unknown type>";
  }
}

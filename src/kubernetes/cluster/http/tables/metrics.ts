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
export function metricsText(scaler: HorizontalPodAutoscaler): string {
  const { wanted, found } = metricsOf(scaler);
  return wanted.length === 0
    ? "<none>"
    : truncatedList(
        wanted.map((one, i) => metricText(one, found[i])),
        2,
        ", ",
      );
}

function metricsOf({ spec, status }: HorizontalPodAutoscaler) {
  // Manifests in autoscaling/v1 are stored without conversion. That version knows one metric only.
  const { targetCPUUtilizationPercentage: target } = spec as { readonly targetCPUUtilizationPercentage?: number };
  const { currentCPUUtilizationPercentage: current } = (status ?? {}) as {
    readonly currentCPUUtilizationPercentage?: number;
  };
  const cpu = (amount: object) => [{ type: "Resource", resource: { name: "cpu", ...amount } }];
  const wanted = spec.metrics ?? (target === undefined ? [] : cpu({ target: { averageUtilization: target } }));
  const found =
    status?.currentMetrics ?? (current === undefined ? [] : cpu({ current: { averageUtilization: current } }));
  return { wanted: wanted as unknown as readonly Metric[], found: found as unknown as readonly Metric[] };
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

export { DEDICATED, DISK, GPU, type NodePlan, nodePlans } from "../kubernetes/features/scheduling/nodes.ts";

export { DEDICATED, DISK, GPU, type NodePlan, nodePlans } from "../shared/features/scheduling/nodes.ts";

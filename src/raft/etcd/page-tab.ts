/** The module of the page tab that shows Raft members and their logs. A suite lists it in `pageTabs`. */
export const RAFT_TAB = "src/raft/page/tab.tsx";

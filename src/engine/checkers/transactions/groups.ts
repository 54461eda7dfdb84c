/** The numbers from 0 on, sorted into groups, in two flat arrays. */
export class IndexGroups {
  /** By group: where its members begin in `members`. There is one more entry than groups. */
  readonly first: Int32Array;
  readonly members: Int32Array;

  /** @param groupOf the group of each number below `count`; a negative result leaves the number out */
  constructor(groups: number, count: number, groupOf: (member: number) => number) {
    const first = new Int32Array(groups + 1);
    for (let member = 0; member < count; member++) {
      const group = groupOf(member);
      if (group >= 0) first[group + 1]!++;
    }
    for (let group = 0; group < groups; group++) first[group + 1]! += first[group]!;
    const next = first.slice();
    this.first = first;
    this.members = new Int32Array(first[groups]!);
    for (let member = 0; member < count; member++) {
      const group = groupOf(member);
      if (group >= 0) this.members[next[group]!++] = member;
    }
  }

  of(group: number): Int32Array {
    return this.members.subarray(this.first[group]!, this.first[group + 1]!);
  }
}

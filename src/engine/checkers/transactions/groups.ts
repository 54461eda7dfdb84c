/** Groups the integers from 0 to `count - 1`, and stores the groups compactly in two flat arrays. */
export class IndexGroups {
  /** The index in `members` at which each group starts. A final extra entry marks the end of the last group. */
  readonly first: Int32Array;
  readonly members: Int32Array;

  /** @param groupOf returns the group of each number below `count`, or a negative value to omit the number */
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

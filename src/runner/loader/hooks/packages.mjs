// Loads packages that need no TypeScript before any module hooks are registered. Otherwise each of their modules would
// pass through the thread of the hooks. For the hundred modules of effect, that takes up to a second at each start.
import "effect/Effect";
import "effect/Schema";
import "effect/SchemaIssue";
import "fast-check";

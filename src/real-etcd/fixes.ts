/**
 * The fixes of etcd's known findings, in Go.
 *
 * One more lock or allocation changes the order of all later goroutines, and a rerun in another order could pass by
 * chance. So each fix tests for its bug in every run, and reads its switch last. A run with a fix then equals the run
 * without it until the bug occurs.
 */
import { fixSwitches, type GoEdit, type GoFix } from "../programs/sandbox/go/fixes.ts";

/** The environment variable that has the switches. */
export const FIXES_VARIABLE = "SEATRIAL_FIXES";
/** This file exists at a member's start if an fsync has failed on its host since the last power failure. */
export const FAILED_SYNC_FILE = "/etc/failed-sync";

interface Draft {
  /** The first edit is in the package that gets `code`. */
  readonly edits: readonly GoEdit[];
  readonly imports?: readonly string[];
  readonly code?: string;
}

type ReadSource = (file: string) => string;
/** @param isOn the name of the Go variable that says whether the run applies the fix */
type Fix = (isOn: string, read: ReadSource) => Draft;

/** The Go module of etcd's server. */
export const SERVER = "go.etcd.io/etcd/server/v3";
const WATCH_SERVER = "etcdserver/api/v3rpc/watch.go";

const bootstrapAgain: Fix = (isOn, read) => {
  const find = "return len(names) != 0";
  const file = fileWith(find, ["storage/wal/util.go", "wal/util.go"], read);
  const wal = folderOf(file);
  const hasPointers = read(`${wal}/wal.go`).includes("walDir string, snap *walpb.Snapshot");
  return {
    edits: [{ file, find, replace: `${find} && !discardIfUnused(dir)` }],
    imports: [`${SERVER}/${wal}/walpb`],
    code: `
var hasCheckedUse bool

// A member without a stored term has neither voted nor acknowledged an entry, so it may start from scratch.
func discardIfUnused(dir string) bool {
	if hasCheckedUse {
		return false
	}
	hasCheckedUse = true
	state, err := Verify(nil, dir, ${hasPointers ? "&" : ""}walpb.Snapshot{})
	return err == nil && state.${hasPointers ? "GetTerm()" : "Term"} == 0 && ${isOn} && os.RemoveAll(dir) == nil
}`,
  };
};

const discardTornBackend: Fix = (isOn, read) => {
  const find = "haveWAL := wal.Exist(cfg.WALDir())";
  const file = fileWith(find, ["etcdserver/bootstrap.go", "etcdserver/server.go"], read);
  return {
    edits: [{ file, find, replace: `${find}; if !haveWAL { discardIfTorn(cfg.BackendPath()) }` }],
    code: `
// bbolt begins a file with four pages, each of which has its type in its header.
func discardIfTorn(path string) {
	const pages, typeOffset = 4, 8
	content, _ := os.ReadFile(path)
	isWhole := len(content) >= pages*os.Getpagesize()
	for page := 0; page < pages && isWhole; page++ {
		isWhole = content[page*os.Getpagesize()+typeOffset] != 0
	}
	if len(content) > 0 && !isWhole && ${isOn} {
		os.Remove(path)
	}
}`,
  };
};

/**
 * A process cannot tell which cached pages its disk lacks, so a real fix would act at every start. This one acts only
 * after a failed fsync. It may still change a run in which no power failure would have destroyed those pages.
 */
const rewriteCachedPages: Fix = (isOn) => {
  const find = "func NewServer(cfg config.ServerConfig) (srv *EtcdServer, err error) {";
  const call = "if err := rewriteAfterFailedSync(cfg.WALDir(), cfg.BackendPath()); err != nil { return nil, err };";
  return {
    edits: [appending("etcdserver/server.go", find, call)],
    imports: ["bytes", "io", "path/filepath"],
    code: `
func rewriteAfterFailedSync(walDir, backend string) error {
	if _, err := os.Stat("${FAILED_SYNC_FILE}"); err != nil || !${isOn} {
		return nil
	}
	segments, _ := filepath.Glob(filepath.Join(walDir, "*.wal"))
	for _, path := range append(segments, backend) {
		if err := rewriteUsedPages(path); err != nil && !os.IsNotExist(err) {
			return err
		}
	}
	return nil
}

// A page of zeros ends a log. Of a backend, only the first pages can be in use without a successful fsync.
func rewriteUsedPages(path string) error {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer file.Close()
	var used []byte
	for page := make([]byte, os.Getpagesize()); ; {
		count, err := file.Read(page)
		if err != nil && err != io.EOF {
			return err
		}
		if bytes.Count(page[:count], []byte{0}) == count {
			break
		}
		used = append(used, page[:count]...)
	}
	if _, err := file.WriteAt(used, 0); err != nil {
		return err
	}
	return file.Sync()
}`,
  };
};

const acceptNegativeRevision: Fix = (isOn, read) => {
  const find = "req.Revision < rv.FirstRev()";
  const file = fileWith(find, ["etcdserver/txn/range.go", "etcdserver/txn/txn.go", "etcdserver/apply.go"], read);
  return { edits: [{ file, find, replace: `${find} && !(req.Revision < 0 && ${isOn})` }] };
};

/**
 * The model's fix asks a quorum before every renewal, which would change every run that has a lease. This one does so
 * only at a leader that has lost contact. It may thus change a run in which its bug does not occur.
 */
const confirmRenewal: Fix = (isOn, read) => {
  const file = "etcdserver/server.go";
  const hasPointers = read(file).includes("Process(ctx context.Context, m *raftpb.Message)");
  const step = "return s.r.Step(ctx, m)";
  const lessor = "confirmingLessor{s.lessor, s}";
  return {
    edits: [
      {
        file,
        find: step,
        replace: `s.noteContact(${hasPointers ? "m.GetFrom(), m.GetTerm()" : "m.From, m.Term"}); ${step}`,
      },
      { file, find: "leasehttp.NewHandler(s.lessor", replace: `leasehttp.NewHandler(${lessor}` },
      { file: "etcdserver/v3_server.go", find: "s.lessor.Renew(id)", replace: `(${lessor}).Renew(id)` },
    ],
    imports: ["context", "time", `${SERVER}/lease`],
    code: `
type peerContact struct {
	term uint64
	// The times of the peer's last message, and of its last one after a silence.
	heardAt, resumedAt time.Time
}

// The sandbox switches goroutines only at locks, channels and calls that wait, so this needs no lock.
var peerContacts = map[uint64]peerContact{}

func (s *EtcdServer) noteContact(from, term uint64) {
	contact, now := peerContacts[from], time.Now()
	if term == contact.term && now.Sub(contact.heardAt) > s.Cfg.ElectionTimeout() {
		contact.resumedAt = now
	}
	if term != 0 {
		peerContacts[from] = peerContact{term, now, contact.resumedAt}
	}
}

// Messages that follow a silence prove nothing, because they may have waited while this member was paused.
func (s *EtcdServer) mayHaveSuccessor() bool {
	voters, timeout, inTouch := s.cluster.VotingMemberIDs(), s.Cfg.ElectionTimeout(), 1
	for _, id := range voters {
		contact := peerContacts[uint64(id)]
		if time.Since(contact.heardAt) < timeout && time.Since(contact.resumedAt) > timeout {
			inTouch++
		}
	}
	return 2*inTouch <= len(voters)
}

type confirmingLessor struct {
	lease.Lessor
	server *EtcdServer
}

func (l confirmingLessor) Renew(id lease.LeaseID) (int64, error) {
	ttl, err := l.Lessor.Renew(id)
	if s := l.server; err == nil && s.mayHaveSuccessor() && ${isOn} {
		ctx, cancel := context.WithTimeout(s.ctx, s.Cfg.ReqTimeout())
		defer cancel()
		if s.LinearizableReadNotify(ctx) != nil || !s.isLeader() {
			return -1, lease.ErrNotPrimary
		}
	}
	return ttl, err
}`,
  };
};

/**
 * The fix acts only after a recent tick, so it cannot hide a bug in the check that etcd makes otherwise. A member may
 * learn of its successor just after the fix has asked, so it also does not forward such a revocation.
 */
const confirmExpiry: Fix = (isOn, read) => {
  const file = "etcdserver/server.go";
  const isActive = "func (s *EtcdServer) isActive() bool {";
  const isDeposed = "func (s *EtcdServer) isDeposed() bool { status := s.r.Status(); return status.Lead != status.ID }";
  const type = read("etcdserver/raft.go").includes("processMessages(ms []*") ? "ms[i].GetType()" : "ms[i].Type";
  const forwardsExpiry = `${type} == raftpb.MsgProp && isExpiry(ms[i].Entries[0].Data)`;
  const propose = "err = s.r.Propose(cctx, data)";
  return {
    edits: [
      {
        file,
        find: "if !s.ensureLeadership()",
        replace: `leads, ticked := s.ensureLeadership(), s.isActive(); if !leads || (ticked && s.isDeposed() && ${isOn})`,
      },
      { file, find: "WithRoot(s.ctx)", replace: "WithRoot(context.WithValue(s.ctx, expiryKey{}, ticked))" },
      { file: "etcdserver/v3_server.go", find: propose, replace: `noteProposal(ctx, data); ${propose}` },
      {
        file: "etcdserver/raft.go",
        find: "if r.isIDRemoved(",
        replace: `if (${forwardsExpiry} && ${isOn}) || r.isIDRemoved(`,
      },
      // This edit leaves the fix out of a release without `isActive`.
      { file, find: isActive, replace: `${isDeposed}; ${isActive}` },
    ],
    imports: ["context", "slices"],
    code: `
type expiryKey struct{}

// The proposals with which this member revokes expired leases. A map would draw random numbers.
var expiries []string

func noteProposal(ctx context.Context, data []byte) {
	if ctx.Value(expiryKey{}) == true {
		expiries = append(expiries, string(data))
	}
}

func isExpiry(data []byte) bool {
	return slices.Contains(expiries, string(data))
}`,
  };
};

/** Only the lease comes from the backend, so the fix cannot hide another bug of a read from the index. */
const addLeaseToKey: Fix = (isOn) => {
  const find = "modifies[i].Main,";
  return {
    edits: [{ file: "storage/mvcc/kvstore_txn.go", find, replace: `${find} Lease: tr.leaseAt(modifies[i]),` }],
    imports: ["go.etcd.io/etcd/api/v3/mvccpb", `${SERVER}/storage/schema`, "google.golang.org/protobuf/proto"],
    code: `
func (tr *storeTxnCommon) leaseAt(revision Revision) int64 {
	var kv mvccpb.KeyValue
	_, values := tr.tx.UnsafeRange(schema.Key, RevToBytes(revision, NewRevBytes()), nil, 0)
	if len(values) == 1 && proto.Unmarshal(values[0], &kv) == nil && ${isOn} {
		return kv.Lease
	}
	return 0
}`,
  };
};

/** A transaction without such an overlap takes the same path, so the interval of the deletion stays as it is. */
const refusePutInOpenRange: Fix = (isOn) => {
  const find = "dels := adt.NewIntervalTree()";
  const refusal = `if putsIntoOpenRange(reqs) && ${isOn} { return nil, dels, rpctypes.ErrGRPCDuplicateKey }`;
  return {
    edits: [{ file: "etcdserver/api/v3rpc/key.go", find, replace: `${find}; ${refusal}` }],
    imports: ["go.etcd.io/etcd/api/v3/etcdserverpb"],
    code: `
func putsIntoOpenRange(ops []*etcdserverpb.RequestOp) bool {
	for _, one := range ops {
		for _, other := range ops {
			deletion, put := one.GetRequestDeleteRange(), other.GetRequestPut()
			if string(deletion.GetRangeEnd()) == "\\x00" && put != nil && string(put.Key) >= string(deletion.Key) {
				return true
			}
		}
	}
	return false
}`,
  };
};

/** The bridge opens one watch on each stream, so the stream identifies a watch whose options are not stored yet. */
const readOptionsOfNewWatch: Fix = (isOn) => {
  return {
    edits: [
      appending(WATCH_SERVER, "filters := FiltersFromRequest(creq)", "; awaitsPrevKV[sws] = creq.PrevKv"),
      appending(WATCH_SERVER, "sws.prevKV[id] = true", "; delete(awaitsPrevKV, sws)"),
      appending(WATCH_SERVER, "needPrevKV := sws.prevKV[wresp.WatchID]", ` || (awaitsPrevKV[sws] && ${isOn})`),
    ],
    code: "var awaitsPrevKV = map[*serverWatchStream]bool{}",
  };
};

/** One variable is enough, because no lock is taken between the start of a watcher and the return of `Watch`. */
const reportStartOfNewWatch: Fix = (isOn, read) => {
  const watcher = "type watcher struct {";
  const start = "wa.minRev = s.store.currentRev + 1";
  const call = "creq.StartRevision, filters...)";
  const refusal = "wr.CancelReason = err.Error()";
  const store = fileWith(start, ["storage/mvcc/watchable_store.go", "mvcc/watchable_store.go"], read);
  const isLate = "creq.StartRevision == 0 && wr.Header.Revision > startedAt";
  return {
    edits: [
      appending(WATCH_SERVER, call, "; startedAt := mvcc.RevisionAtLastWatch"),
      appending(WATCH_SERVER, refusal, `} else if ${isLate} && ${isOn} { wr.Header.Revision = startedAt`),
      appending(store, start, "; RevisionAtLastWatch = s.store.currentRev"),
      { file: store, find: watcher, replace: `var RevisionAtLastWatch int64; ${watcher}` },
    ],
  };
};

/** The watcher moves on only at the moment at which it would be canceled. */
const keepIdleWatch: Fix = (isOn, read) => {
  const restore = "err := s.store.Restore(b)";
  const isCompacted = "if w.minRev < compactRev {";
  const file = fileWith(restore, ["storage/mvcc/watchable_store.go", "mvcc/watchable_store.go"], read);
  const remember = "for wa := range s.synced.watchers { resumesAt[wa] = s.store.currentRev + 1 }";
  const moveOn = `if w.minRev < compactRev && resumesAt[w] >= compactRev && ${isOn} { w.minRev = compactRev }`;
  return {
    edits: [
      { file, find: restore, replace: `${remember}; ${restore}` },
      { file: `${folderOf(file)}/watcher_group.go`, find: isCompacted, replace: `${moveOn}; ${isCompacted}` },
    ],
    code: "var resumesAt = map[*watcher]int64{}",
  };
};

const FIXES: Readonly<Record<string, Fix>> = {
  "etcd-12578": bootstrapAgain,
  "etcd-13871": acceptNegativeRevision,
  "etcd-18428": confirmRenewal,
  "etcd-22209": addLeaseToKey,
  "etcd-22445": refusePutInOpenRange,
  "former-leader-revokes-a-lease": confirmExpiry,
  "idle-watch-ends-after-a-snapshot": keepIdleWatch,
  "log-after-a-failed-fsync": rewriteCachedPages,
  "new-backend-is-torn": discardTornBackend,
  "new-watch-lacks-previous-values": readOptionsOfNewWatch,
  "new-watch-reports-a-late-start": reportStartOfNewWatch,
};

export const FIXED_FINDINGS: readonly string[] = Object.keys(FIXES);

/** Returns the fixes by the ids of their findings, adapted to the files and types of one release. */
export function fixesFor(read: ReadSource): Readonly<Record<string, GoFix>> {
  return Object.fromEntries(FIXED_FINDINGS.map((id) => [id, complete(id, read)]));
}

function complete(id: string, read: ReadSource): GoFix {
  const isOn = `fixes_${id.replaceAll("-", "_")}`;
  const { edits, imports = [], code = "" } = FIXES[id]!(isOn, read);
  const folder = folderOf(edits[0]!.file);
  const lines = [
    `package ${folder.split("/").at(-1)}`,
    ...["os", "strings", ...imports].map((path) => `import "${path}"`),
    `var ${isOn} = strings.Contains(os.Getenv("${FIXES_VARIABLE}"), "${fixSwitches([id], [id])}")`,
    code,
  ];
  return { edits, added: { [`${folder}/seatrial-${id}.go`]: `${lines.join("\n")}\n` } };
}

/** Returns the file that has a text. If none has it, the build leaves the fix out. */
function fileWith(text: string, files: readonly string[], read: ReadSource): string {
  return files.find((file) => read(file).includes(text)) ?? files[0]!;
}

function appending(file: string, find: string, text: string): GoEdit {
  return { file, find, replace: find + text };
}

function folderOf(file: string): string {
  return file.slice(0, file.lastIndexOf("/"));
}

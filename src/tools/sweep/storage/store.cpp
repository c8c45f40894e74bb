#include "tools/sweep/storage/store.hpp"

#include <SQLiteCpp/Backup.h>
#include <SQLiteCpp/SQLiteCpp.h>
#include <fmt/format.h>
#include <sqlite3.h>
#include <sys/statfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <map>
#include <nlohmann/json.hpp>
#include <thread>

#include "core/results/named_counts.hpp"
#include "core/results/result_units.hpp"
#include "core/text/json.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/scenario/files/file_kind.hpp"
#include "simulator/scenario/files/folder_entries.hpp"
#include "tools/sweep/statistics/stop_rule.hpp"
#include "tools/sweep/storage/earlier_zeros.hpp"
#include "tools/sweep/storage/writer_lock.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

using Json = nlohmann::json;

/// "CNCL": tells our files from those of other programs.
constexpr int kApplicationId = 0x434e434c;
/// How long a reader waits for a commit.
constexpr int kBusyMs = 10'000;
/// A writer that waits for the exclusive lock keeps new readers out, so it pauses between short attempts.
constexpr int kLockAttemptMs = 100;
constexpr std::chrono::milliseconds kLockPause{200};
/// A shorter wait is not worth a note.
constexpr int kSilentLockAttempts = 5;

constexpr const char* kTables = R"(
CREATE TABLE meta (name TEXT PRIMARY KEY, value TEXT NOT NULL) STRICT;
CREATE TABLE points (
  id INTEGER PRIMARY KEY,
  parameters TEXT NOT NULL UNIQUE,  -- JSON object, path to value
  ordinal INTEGER                   -- its number in the plan; null if the plan has it no longer
) STRICT;
CREATE TABLE runs (
  id INTEGER PRIMARY KEY,
  key TEXT NOT NULL UNIQUE,
  campaign TEXT NOT NULL,
  point INTEGER NOT NULL REFERENCES points(id),
  seed TEXT NOT NULL,               -- of 64 bits, which SQLite's integers are too small for
  status TEXT NOT NULL,
  reason TEXT NOT NULL,
  verdict TEXT NOT NULL,
  fingerprint TEXT NOT NULL,
  decisions_fingerprint TEXT NOT NULL,
  wall_time_s REAL NOT NULL,
  host TEXT NOT NULL
) STRICT;
CREATE INDEX runs_of_campaign ON runs (campaign, point);
CREATE TABLE metric_names (id INTEGER PRIMARY KEY, name TEXT NOT NULL, unit TEXT NOT NULL, UNIQUE (name, unit)) STRICT;
CREATE TABLE metrics (
  run INTEGER NOT NULL REFERENCES runs(id) ON DELETE CASCADE,
  name INTEGER NOT NULL REFERENCES metric_names(id),
  value REAL NOT NULL,
  PRIMARY KEY (run, name)
) STRICT, WITHOUT ROWID;
)";

/// Beside the tables, so that versions which do not know it read and write the file as before.
constexpr const char* kNotes = R"(
CREATE TABLE IF NOT EXISTS notes (
  run INTEGER PRIMARY KEY REFERENCES runs(id) ON DELETE CASCADE,
  resolved TEXT NOT NULL,              -- see RunRecord
  surplus INTEGER NOT NULL DEFAULT 0   -- 1 if the stop rule as it is now would not have asked for the run
) STRICT;
CREATE INDEX IF NOT EXISTS notes_by_resolved ON notes (resolved);
)";

/// Added to older files when they are opened for writing. Earlier versions ignore these tables.
constexpr const char* kDetails = R"(
CREATE TABLE IF NOT EXISTS failed_checks (
  run INTEGER NOT NULL REFERENCES runs(id) ON DELETE CASCADE, name TEXT NOT NULL, detail TEXT NOT NULL
) STRICT;
CREATE INDEX IF NOT EXISTS failed_checks_of_run ON failed_checks (run);
CREATE TABLE IF NOT EXISTS vacuous_checks (  -- those of failed_checks that had no case to examine
  run INTEGER NOT NULL REFERENCES runs(id) ON DELETE CASCADE, name TEXT NOT NULL, detail TEXT NOT NULL
) STRICT;
CREATE INDEX IF NOT EXISTS vacuous_checks_of_run ON vacuous_checks (run);
CREATE TABLE IF NOT EXISTS missed_expectations (
  run INTEGER NOT NULL REFERENCES runs(id) ON DELETE CASCADE, name TEXT NOT NULL, detail TEXT NOT NULL
) STRICT;
CREATE INDEX IF NOT EXISTS missed_expectations_of_run ON missed_expectations (run);
CREATE TABLE IF NOT EXISTS warnings (
  run INTEGER NOT NULL REFERENCES runs(id) ON DELETE CASCADE, text TEXT NOT NULL
) STRICT;
CREATE INDEX IF NOT EXISTS warnings_of_run ON warnings (run);
CREATE TABLE IF NOT EXISTS run_inputs (
  run INTEGER NOT NULL REFERENCES runs(id) ON DELETE CASCADE, path TEXT NOT NULL, hash TEXT NOT NULL
) STRICT;
CREATE INDEX IF NOT EXISTS run_inputs_of_run ON run_inputs (run);
CREATE TABLE IF NOT EXISTS run_notes (
  run INTEGER NOT NULL REFERENCES runs(id) ON DELETE CASCADE, text TEXT NOT NULL
) STRICT;
CREATE INDEX IF NOT EXISTS run_notes_of_run ON run_notes (run);
CREATE TABLE IF NOT EXISTS run_advisories (
  run INTEGER PRIMARY KEY REFERENCES runs(id) ON DELETE CASCADE,
  list TEXT NOT NULL  -- JSON, see RunRecord::advisories
) STRICT;
CREATE TABLE IF NOT EXISTS run_settings (
  run INTEGER PRIMARY KEY REFERENCES runs(id) ON DELETE CASCADE,
  settings TEXT NOT NULL  -- JSON, see RunRecord::settings
) STRICT;
CREATE TABLE IF NOT EXISTS run_results (
  run INTEGER PRIMARY KEY REFERENCES runs(id) ON DELETE CASCADE,
  key TEXT NOT NULL UNIQUE,  -- see RunRecord::results_key
  packed BLOB NOT NULL
) STRICT;
)";

/// Added to older files in the same way.
constexpr const char* kHistograms = R"(
CREATE TABLE IF NOT EXISTS run_histograms (
  run INTEGER PRIMARY KEY REFERENCES runs(id) ON DELETE CASCADE,
  histograms TEXT NOT NULL  -- JSON, see RunRecord::histograms
) STRICT;
)";
constexpr const char* kRunsKeptUp = R"(
CREATE TABLE IF NOT EXISTS runs_kept_up (
  run INTEGER PRIMARY KEY REFERENCES runs(id) ON DELETE CASCADE  -- see RunRecord::has_kept_up
) STRICT;
)";

/// Takes runs out of the current campaign and frees their keys. A further condition follows.
constexpr std::string_view kSupersede =
    "UPDATE runs SET campaign = 'superseded', key = key || ':' || id "
    "WHERE campaign = (SELECT value FROM meta WHERE name = 'campaign') AND ";

constexpr std::string_view kRunColumns =
    "SELECT r.id, key, ordinal, seed, status, reason, verdict, fingerprint, decisions_fingerprint, wall_time_s, host, "
    "parameters FROM runs r JOIN points p ON r.point = p.id ";

std::string parameters_json(const Point& point) {
  Json object = Json::object();  // its keys are sorted: the order in the sweep file does not matter
  for (const Point::Parameter& parameter : point.parameters) object[parameter.path] = parameter.value;
  return json_line(object);
}

/// In the order of `paths`.
Point point_of(const std::string& json, const std::vector<std::string>& paths) {
  const Json object = parse_json<Json>(json);
  Point point;
  for (const std::string& path : paths)
    if (object.contains(path)) point.parameters.push_back({path, object[path].get<std::string>()});
  return point;
}

/// What SQLite says, in words for the user.
bool lists_metrics(const std::string& presentation) {
  return !presentation.empty() && !parse_json<Json>(presentation).at("metrics").empty();
}

/// Adds those of `counts` that are 0 in a run. Requires that its metrics are sorted by name, and keeps them so.
void add_unlisted_zeros(const std::vector<std::string>& counts, std::vector<Metric>& metrics) {
  std::vector<std::string> own;
  own.reserve(metrics.size());
  for (const Metric& metric : metrics) own.push_back(metric.name);

  for (const std::string& path : unlisted_zeros(counts, own))
    metrics.insert(std::ranges::lower_bound(metrics, path, {}, &Metric::name), {path, unit_of_path(path), 0});
}

std::string explained(const fs::path& file, const SQLite::Exception& error) {
  const int code = error.getErrorCode();
  const int exact = error.getExtendedErrorCode();
  // SQLITE_IOERR_SHMSIZE means that the shared file could not grow, as on a full disk.
  const bool no_shared_memory =
      exact == SQLITE_IOERR_SHMOPEN || exact == SQLITE_IOERR_SHMMAP || exact == SQLITE_IOERR_SHMLOCK;
  const std::string_view advice =
      no_shared_memory ? ": this file system does not share memory between processes; choose another one with --db"
      : code == SQLITE_FULL || code == SQLITE_IOERR ? ": is the disk full? Stored runs are safe; run the command again"
      : code == SQLITE_READONLY                     ? ": the database cannot be written"
      : code == SQLITE_NOTADB                       ? ": choose another file with --db"
      : code == SQLITE_CORRUPT
          ? ": the database is damaged, or was copied without FILE-wal: `sqlite3 FILE .recover` saves what can be read"
          : "";
  return fmt::format("{}: {}{}", file.string(), error.what(), advice);
}

}  // namespace

bool is_network_file_system(const fs::path& folder) {
  struct statfs status {};
  if (::statfs(folder.empty() ? "." : folder.c_str(), &status) != 0) return false;
  // NFS, CIFS, SMB2, Lustre, GPFS, BeeGFS, Ceph, AFS, FUSE (whatever is behind it), 9p.
  constexpr std::uint32_t kShared[] = {0x6969,     0xff534d42, 0xfe534d42, 0x0bd00bd0, 0x47504653,
                                       0x19830326, 0x00c36400, 0x5346414f, 0x65735546, 0x01021997};
  for (const std::uint32_t type : kShared)
    if (static_cast<std::uint32_t>(status.f_type) == type) return true;
  return false;
}

struct Store::Parts {
  fs::path file;
  std::optional<WriterLock> lock;
  mutable std::optional<SQLite::Database> database;          ///< its queries are no constant functions
  std::map<std::string_view, SQLite::Statement> statements;  ///< see prepared()
  std::map<std::pair<std::string, std::string>, std::int64_t> metric_ids;
  bool has_notes = false;  ///< not in a file that an earlier version has written
  bool has_details = false;
  bool has_run_notes = false;
  bool has_advisories = false;
  bool has_settings = false;
  bool has_histograms = false;
  bool has_runs_kept_up = false;
  bool has_reworded_checks = false;  ///< only in a file that an earlier version has written
  bool has_states = false;  ///< the tables vacuous_checks and missed_expectations
  bool has_whole_results = false;
  bool has_announced_wait = false;
  bool is_marked_open = false;        ///< See mark_open().
  std::int64_t last_earlier_run = 0;  ///< the highest ID of a run when the file was opened

  /// Runs `work`, and tells its errors in terms of the file.
  template <class Work>
  auto guarded(Work&& work) const {
    try {
      return work();
    } catch (const SQLite::Exception& error) {
      throw StoreError(explained(file, error));
    }
  }

  /// Repeats `work` until no reader blocks it. Without a write-ahead log, a reader can do that for any length of time.
  /// `work` must take the exclusive lock before it has any effect.
  template <class Work>
  void after_readers(Work&& work) {
    database->setBusyTimeout(kLockAttemptMs);
    for (int attempt = 1;; attempt++) {
      try {
        work();
        break;
      } catch (const SQLite::Exception& error) {
        if (error.getErrorCode() != SQLITE_BUSY) throw;
      }

      if (attempt >= kSilentLockAttempts) announce_wait();
      std::this_thread::sleep_for(kLockPause);
    }
    database->setBusyTimeout(kBusyMs);
  }

  void announce_wait() {
    if (interrupt_asked)
      throw StoreError(
          fmt::format("{}: interrupted while another process reads it; the stored runs are safe", file.string()));
    if (has_announced_wait) return;

    has_announced_wait = true;
    fmt::print(stderr, "conclave: note: {}: waiting for another process to finish reading it\n", file.string());
  }

  /// Does all of `work` or none of it.
  template <class Work>
  void transact(Work&& work) {
    guarded([&] {
      std::optional<SQLite::Transaction> transaction;
      after_readers([&] { transaction.emplace(*database, SQLite::TransactionBehavior::EXCLUSIVE); });
      work();
      transaction.value().commit();
    });
  }

  std::size_t count(const char* query) const {
    return guarded([&] { return static_cast<std::size_t>(database->execAndGet(query).getInt64()); });
  }

  bool has_moved() const {
    int moved = 0;
    return sqlite3_file_control(database->getHandle(), "main", SQLITE_FCNTL_HAS_MOVED, &moved) == SQLITE_OK && moved;
  }

  /// Never under the file's own name, beside which its log may still lie. Empty if the folder cannot take it.
  fs::path copy_into(const fs::path& folder) const {
    std::error_code failed;
    if (!folder.empty()) fs::create_directories(folder, failed);
    fs::path copy = folder / fmt::format("{}.recovered.sqlite", file.stem().string());
    for (int number = 2; fs::exists(copy, failed); number++)
      copy = folder / fmt::format("{}.recovered-{}.sqlite", file.stem().string(), number);
    try {
      SQLite::Statement vacuum(*database, "VACUUM INTO ?");
      vacuum.bind(1, copy.string());
      vacuum.exec();
      return copy;
    } catch (const SQLite::Exception&) {
      return {};
    }
  }

  /// The copy gets no write-ahead log, so that it is a single file.
  void back_up(const fs::path& copy) const {
    SQLite::Database target(copy.string(), SQLite::OPEN_READWRITE | SQLite::OPEN_CREATE);
    if (const int result = SQLite::Backup(target, *database).executeStep(); result != SQLITE_DONE)
      throw SQLite::Exception(sqlite3_errstr(result), result);
    target.exec("PRAGMA journal_mode=DELETE");
  }

  int pragma(const char* name) const { return database->execAndGet(fmt::format("PRAGMA {}", name)).getInt(); }

  void open(Access access) {
    const bool writing = access == Access::write;
    std::error_code failed;
    if (writing && file.has_parent_path()) fs::create_directories(file.parent_path(), failed);
    if (writing && failed)
      throw StoreError(fmt::format("{}: cannot create the folder: {}", file.parent_path().string(), failed.message()));
    if (!writing && !fs::exists(file, failed))
      throw StoreError(fmt::format("{}: there is no such database", file.string()));
    if (writing && fs::exists(file, failed) && ::access(file.c_str(), W_OK) != 0)
      throw StoreError(fmt::format("{}: cannot write to the database: {}", file.string(), std::strerror(errno)));
    if (writing && fs::file_size(file, failed) > 0 && !failed && file_kind(file) != FileKind::database)
      throw StoreError(fmt::format("{}: this file is not a database; choose another file with --db", file.string()));
    if (writing) lock.emplace(file);
    const int flags = writing ? SQLite::OPEN_READWRITE | SQLite::OPEN_CREATE : SQLite::OPEN_READONLY;
    database.emplace(file.string(), flags, kBusyMs);
    if (writing && !is_empty()) check_schema(false);  // before anything is written to a file of another program
    report_missing_log();
    if (writing) {
      const bool is_shared = is_network_file_system(file.parent_path());
      after_readers([&] { database->exec(is_shared ? "PRAGMA journal_mode=DELETE" : "PRAGMA journal_mode=WAL"); });
      database->exec("PRAGMA synchronous=NORMAL; PRAGMA foreign_keys=ON");
    }
    check_schema(writing);
    note_opened_database(file);
    const auto has_table = [this](const char* name) { return database->tableExists(name); };
    const auto later_tables = {"run_results", "run_advisories", "missed_expectations", "run_settings"};
    if (writing && !std::ranges::all_of(later_tables, has_table)) migrate();
    has_settings = has_table("run_settings");
    has_whole_results = has_table("run_results");
    has_states = has_table("missed_expectations");
    has_details = database->tableExists("run_inputs");
    has_run_notes = database->tableExists("run_notes");
    has_advisories = database->tableExists("run_advisories");
    has_reworded_checks = database->tableExists("reworded_checks");
    has_notes = database->tableExists("notes");

    if (writing && !has_table("run_histograms")) transact([&] { database->exec(kHistograms); });
    has_histograms = has_table("run_histograms");
    if (writing && !has_table("runs_kept_up")) transact([&] { database->exec(kRunsKeptUp); });
    has_runs_kept_up = has_table("runs_kept_up");
    last_earlier_run = database->execAndGet("SELECT coalesce(max(id), 0) FROM runs").getInt64();
  }

  bool uses_log() const { return database->execAndGet("PRAGMA journal_mode").getString() == "wal"; }

  /// A kill can fall between a commit and its checkpoint, so the file itself says that a sweep has it open.
  void mark_open() {
    if (is_marked_open || !uses_log()) return;
    set_meta("open", "yes");
    is_marked_open = true;
  }

  void report_missing_log() const {
    static fs::path reported;  // A command can open its database several times.
    if (file == reported || pragma("application_id") != kApplicationId || !uses_log()) return;
    if (!database->tableExists("meta") || meta("open").empty()) return;

    std::error_code missing;
    const char* log = sqlite3_filename_wal(sqlite3_db_filename(database->getHandle(), "main"));
    if (fs::file_size(log, missing) > 0 && !missing) return;

    reported = file;
    fmt::print(stderr,
               "conclave: note: {0}: its sweep was killed or still running, so the latest runs can be missing without "
               "{0}-wal; copy that file with it, or run the sweep again\n",
               file.string());
  }

  void migrate() {
    transact([&] {
      database->exec(kNotes);
      database->exec(kDetails);
    });
  }

  bool is_empty() const { return database->execAndGet("SELECT count(*) FROM sqlite_master").getInt() == 0; }

  void check_schema(bool writing) {
    if (is_empty() && writing) {
      return transact([&] {
        database->exec(kTables);
        database->exec(fmt::format("PRAGMA application_id={}; PRAGMA user_version={}", kApplicationId, kStoreSchema));
      });
    }
    if (is_empty() && uses_log())
      throw StoreError(
          fmt::format("{0}: this database is empty without its write-ahead log; copy {0}-wal with it", file.string()));
    if (pragma("application_id") != kApplicationId)
      throw StoreError(
          fmt::format("{}: this is not a database of sweeps; choose another file with --db", file.string()));
    if (const int schema = pragma("user_version"); schema != kStoreSchema)
      throw StoreError(
          fmt::format("{}: this database has schema {}, and this program knows schema {} only; export it "
                      "with the version of Conclave that made it, or choose another file with --db",
                      file.string(), schema, kStoreSchema));
  }

  /// For what is written with every run: to prepare it again would take longer than to do it.
  SQLite::Statement& prepared(const char* sql) {
    SQLite::Statement& statement = statements.try_emplace(sql, *database, sql).first->second;
    statement.tryReset();  // whatever became of its last use
    return statement;
  }

  std::string meta(const char* name) const {
    SQLite::Statement query(*database, "SELECT value FROM meta WHERE name = ?");
    query.bind(1, name);
    return query.executeStep() ? query.getColumn(0).getString() : std::string();
  }

  int revision() const {
    const std::string written = meta("revision");
    return written.ends_with(" " + meta("campaign")) ? std::stoi(written) : 1;
  }

  void set_meta(const char* name, const std::string& value) {
    SQLite::Statement change(*database,
                             "INSERT INTO meta VALUES (?, ?) ON CONFLICT (name) DO UPDATE SET value = excluded.value");
    change.bind(1, name);
    change.bind(2, value);
    change.exec();
  }

  std::int64_t metric_id(const Metric& metric) {
    const auto [entry, added] = metric_ids.try_emplace({metric.name, metric.unit}, 0);
    if (!added) return entry->second;
    SQLite::Statement insert(*database, "INSERT INTO metric_names (name, unit) VALUES (?, ?) ON CONFLICT DO NOTHING");
    insert.bind(1, metric.name);
    insert.bind(2, metric.unit);
    insert.exec();
    SQLite::Statement query(*database, "SELECT id FROM metric_names WHERE name = ? AND unit = ?");
    query.bind(1, metric.name);
    query.bind(2, metric.unit);
    query.executeStep();
    return entry->second = query.getColumn(0).getInt64();
  }

  /// The names of the metrics of all campaigns.
  std::vector<std::string> metric_names() const {
    std::vector<std::string> names;
    SQLite::Statement query(*database, "SELECT DISTINCT name FROM metric_names ORDER BY name");
    while (query.executeStep()) names.push_back(query.getColumn(0).getString());
    return names;
  }

  /// Examines a metric in the runs of the current plan that have results. A metric that no run has is missing in all.
  StoredValues stored_values(const std::string& metric) const {
    SQLite::Statement query(
        *database,
        "SELECT count(*) - count(value), count(CASE WHEN value = 0 THEN 1 END) FROM runs r "
        "JOIN points p ON r.point = p.id "
        "LEFT JOIN metrics m ON m.run = r.id AND m.name IN (SELECT id FROM metric_names WHERE name = ?) "
        "WHERE status = 'ok' AND ordinal IS NOT NULL AND campaign = (SELECT value FROM meta WHERE name = 'campaign')");
    query.bind(1, metric);
    query.executeStep();
    return {static_cast<std::uint64_t>(query.getColumn(0).getInt64()),
            static_cast<std::uint64_t>(query.getColumn(1).getInt64())};
  }

  /// The wanted names of the metrics that some run of the current plan has.
  std::vector<std::string> current_metrics(const std::function<bool(const std::string&)>& is_wanted) const {
    SQLite::Statement query(*database,
                            "SELECT 1 FROM runs r CROSS JOIN metrics m ON m.run = r.id JOIN points p ON r.point = p.id "
                            "WHERE m.name IN (SELECT id FROM metric_names WHERE name = ?) AND ordinal IS NOT NULL AND "
                            "campaign = (SELECT value FROM meta WHERE name = 'campaign') LIMIT 1");
    std::vector<std::string> names = metric_names();
    std::erase_if(names, [&](const std::string& name) {
      if (!is_wanted(name)) return true;
      query.reset();
      query.bind(1, name);
      return !query.executeStep();
    });
    return names;
  }

  void read_details(std::int64_t id, RunRecord& run) {
    const auto each_row = [&](const char* sql, const auto& visit) {
      SQLite::Statement& query = prepared(sql);
      query.bind(1, id);
      while (query.executeStep()) visit(query.getColumn(0).getString(), query.getColumn(1).getString());
      query.reset();
    };
    each_row("SELECT name, detail FROM failed_checks WHERE run = ? ORDER BY rowid",
             [&](const std::string& name, const std::string& detail) {
               run.failed_checks.push_back(stored_failure(name, detail));
             });
    if (has_states && !run.failed_checks.empty())
      each_row("SELECT name, detail FROM vacuous_checks WHERE run = ?",
               [&](const std::string& name, const std::string& detail) {
                 for (CheckVerdict& check : run.failed_checks)
                   if (check.name == name && check.detail == detail) check.state = CheckState::vacuous;
               });
    if (has_reworded_checks && !run.failed_checks.empty())  // after the states, which refer to the stored `detail`
      each_row("SELECT detail, reworded FROM reworded_checks WHERE run = ?",
               [&](const std::string& detail, const std::string& reworded) {
                 for (CheckVerdict& check : run.failed_checks)
                   if (check.detail == detail) check.detail = reworded;
               });
    if (has_states)
      each_row("SELECT name, detail FROM missed_expectations WHERE run = ? ORDER BY rowid",
               [&](const std::string& name, const std::string& detail) {
                 run.missed_expectations.push_back({name, {detail}});
               });
    each_row("SELECT text, '' FROM warnings WHERE run = ? ORDER BY rowid",
             [&](const std::string& text, const std::string&) { run.warnings.push_back(text); });
    if (has_run_notes)
      each_row("SELECT text, '' FROM run_notes WHERE run = ? ORDER BY rowid",
               [&](const std::string& text, const std::string&) { run.notes.push_back(text); });
    if (has_advisories)
      each_row("SELECT list, '' FROM run_advisories WHERE run = ?",
               [&](const std::string& list, const std::string&) { run.advisories = list; });
    if (has_histograms)
      each_row("SELECT histograms, '' FROM run_histograms WHERE run = ?",
               [&](const std::string& histograms, const std::string&) { run.histograms = histograms; });
    if (has_runs_kept_up)
      each_row("SELECT '', '' FROM runs_kept_up WHERE run = ?",
               [&](const std::string&, const std::string&) { run.has_kept_up = true; });
    if (has_settings)
      each_row("SELECT settings, '' FROM run_settings WHERE run = ?",
               [&](const std::string& settings, const std::string&) { run.settings = settings; });
    each_row("SELECT path, hash FROM run_inputs WHERE run = ? ORDER BY rowid",
             [&](const std::string& path, const std::string& hash) {
               run.inputs.push_back({path, hash});
             });
  }

  void insert_details(std::int64_t id, const RunRecord& run) {
    const auto insert_row = [&](const char* sql, const auto&... texts) {
      SQLite::Statement& statement = prepared(sql);
      int column = 1;
      statement.bind(column++, id);
      (statement.bind(column++, texts), ...);
      statement.exec();
    };
    for (const CheckVerdict& check : run.failed_checks) {
      insert_row("INSERT INTO failed_checks VALUES (?, ?, ?)", check.name, check.detail);
      if (check.state == CheckState::vacuous)
        insert_row("INSERT INTO vacuous_checks VALUES (?, ?, ?)", check.name, check.detail);
    }
    for (const ExpectationResult& missed : run.missed_expectations)
      insert_row("INSERT INTO missed_expectations VALUES (?, ?, ?)", missed.name, missed.detail());
    for (const std::string& warning : run.warnings) insert_row("INSERT INTO warnings VALUES (?, ?)", warning);
    for (const std::string& note : run.notes) insert_row("INSERT INTO run_notes VALUES (?, ?)", note);
    if (!run.advisories.empty()) insert_row("INSERT OR REPLACE INTO run_advisories VALUES (?, ?)", run.advisories);
    if (!run.histograms.empty()) insert_row("INSERT OR REPLACE INTO run_histograms VALUES (?, ?)", run.histograms);
    if (run.has_kept_up) insert_row("INSERT OR REPLACE INTO runs_kept_up VALUES (?)");
    if (!run.settings.empty()) insert_row("INSERT OR REPLACE INTO run_settings VALUES (?, ?)", run.settings);
    if (!run.packed_results.empty()) {
      SQLite::Statement& statement = prepared("INSERT OR REPLACE INTO run_results VALUES (?, ?, ?)");
      statement.bind(1, id);
      statement.bind(2, run.results_key);
      statement.bind(3, run.packed_results.data(), static_cast<int>(run.packed_results.size()));
      statement.exec();
    }
    for (const RunInput& input : run.inputs)
      insert_row("INSERT INTO run_inputs VALUES (?, ?, ?)", input.path, input.hash);
  }

  /// `visit` also gets the point's parameters as they are stored.
  /// `condition` goes on after kRunColumns, and has one place for `bound` unless that is empty.
  void visit_runs(const std::string& condition, const std::string& bound,
                  const std::function<void(RunRecord&&, const std::string&)>& visit) {
    SQLite::Statement query(*database, std::string(kRunColumns) + condition);
    if (!bound.empty()) query.bind(1, bound);
    SQLite::Statement metrics(*database,
                              "SELECT n.name, unit, value FROM metrics m JOIN metric_names n ON m.name = n.id "
                              "WHERE run = ? ORDER BY n.name, unit");
    while (query.executeStep()) {
      RunRecord run{.key = query.getColumn(1).getString(),
                    .point = static_cast<std::size_t>(query.getColumn(2).getInt64()),
                    .seed = std::stoull(query.getColumn(3).getString()),
                    .status = query.getColumn(4).getString(),
                    .reason = query.getColumn(5).getString(),
                    .verdict = query.getColumn(6).getString(),
                    .fingerprint = query.getColumn(7).getString(),
                    .decisions_fingerprint = query.getColumn(8).getString(),
                    .wall_time_s = query.getColumn(9).getDouble(),
                    .host = query.getColumn(10).getString()};
      metrics.bind(1, query.getColumn(0).getInt64());
      while (metrics.executeStep())
        run.metrics.push_back(
            {metrics.getColumn(0).getString(), metrics.getColumn(1).getString(), metrics.getColumn(2).getDouble()});
      metrics.reset();
      if (has_details) read_details(query.getColumn(0).getInt64(), run);
      visit(std::move(run), query.getColumn(11).getString());
    }
  }

  /// Requires a stop rule, and that nothing is hidden.
  void hide_surplus(const SweepPlan& plan) {
    struct Known {
      std::int64_t id;
      std::uint64_t repetition;
      std::optional<RunValue> value;
    };
    std::vector<std::int64_t> surplus;
    std::vector<Known> of_point;
    const auto judge = [&] {
      std::vector<std::optional<RunValue>> results;
      for (const Known& run : of_point)
        if (run.repetition == results.size()) results.push_back(run.value);
      const auto needed = repetitions_needed(*plan.until, plan.repetitions_least, results);
      for (const Known& run : of_point)
        if (needed && run.repetition >= *needed) surplus.push_back(run.id);
      of_point.clear();
    };
    SQLite::Statement query(*database,
                            "SELECT r.id, ordinal, seed, (SELECT value FROM metrics m JOIN metric_names n ON m.name = "
                            "n.id WHERE m.run = r.id AND n.name = ?), "
                            "(SELECT histograms FROM run_histograms WHERE run = r.id) "
                            "FROM runs r JOIN points p ON r.point = p.id WHERE ordinal IS NOT NULL AND campaign = "
                            "(SELECT value FROM meta WHERE name = 'campaign') ORDER BY ordinal, length(seed), seed");
    query.bind(1, plan.until->metric);
    std::int64_t point = -1;
    while (query.executeStep()) {
      if (query.getColumn(1).getInt64() != point) judge();
      point = query.getColumn(1).getInt64();
      const std::optional<std::uint64_t> repetition =
          plan.repetition_of(static_cast<std::size_t>(point), std::stoull(query.getColumn(2).getString()));
      if (!repetition) continue;
      of_point.push_back({query.getColumn(0).getInt64(), *repetition, std::nullopt});
      if (query.getColumn(3).isNull()) continue;
      of_point.back().value = RunValue{query.getColumn(3).getDouble(),
                                       percentile_samples(query.getColumn(4).getString())[plan.until->metric]};
    }
    judge();
    SQLite::Statement hide(*database,
                           "INSERT INTO notes (run, resolved, surplus) VALUES (?, '', 1) "
                           "ON CONFLICT (run) DO UPDATE SET surplus = 1");
    for (const std::int64_t id : surplus) {
      hide.bind(1, id);
      hide.exec();
      hide.reset();
    }
  }

  /// A run that ended without results takes no place of one that has them.
  bool is_worse(const RunRecord& run) {
    if (run.ok()) return false;
    SQLite::Statement query(*database, "SELECT 1 FROM runs WHERE key = ? AND status = 'ok'");
    query.bind(1, run.key);
    return query.executeStep();
  }

  void insert(const RunRecord& run, const std::string& campaign) {
    if (is_worse(run)) return;
    SQLite::Statement& statement = prepared(
        "INSERT OR REPLACE INTO runs (key, campaign, point, seed, status, reason, verdict, fingerprint, "
        "decisions_fingerprint, wall_time_s, host) "
        "SELECT ?, ?, id, ?, ?, ?, ?, ?, ?, ?, ? FROM points WHERE ordinal = ?");
    int column = 1;
    for (const std::string& text : {run.key, campaign, fmt::format("{}", run.seed), run.status, run.reason, run.verdict,
                                    run.fingerprint, run.decisions_fingerprint})
      statement.bind(column++, text);
    statement.bind(column++, run.wall_time_s);
    statement.bind(column++, run.host);
    statement.bind(column, static_cast<std::int64_t>(run.point));
    if (statement.exec() != 1)
      throw StoreError(fmt::format("{}: point {} is not in the plan", file.string(), run.point));
    const std::int64_t id = database->getLastInsertRowid();
    SQLite::Statement& note = prepared("INSERT INTO notes (run, resolved) VALUES (?, ?)");
    note.bind(1, id);
    note.bind(2, run.resolved);
    note.exec();
    insert_details(id, run);
    SQLite::Statement& metric_row = prepared("INSERT INTO metrics VALUES (?, ?, ?)");
    for (const Metric& metric : run.metrics) {
      metric_row.bind(1, id);
      metric_row.bind(2, metric_id(metric));
      metric_row.bind(3, metric.value);
      metric_row.exec();
      metric_row.reset();
    }
  }
};

Store::Store(const fs::path& file, Access access) : parts_(std::make_unique<Parts>()) {
  parts_->file = file;
  parts_->guarded([&] { parts_->open(access); });
}

Store::~Store() {
  if (!parts_->lock || !parts_->database) return;
  // The log is found by its name, and may now belong to the file that has replaced this one.
  if (std::error_code failed; parts_->has_moved() && fs::exists(parts_->file, failed)) return;
  try {  // without the log, the file alone holds everything, and can be read where nothing can be written
    if (parts_->is_marked_open) parts_->database->exec("DELETE FROM meta WHERE name = 'open'");
    parts_->database->exec("PRAGMA journal_mode=DELETE");
  } catch (const SQLite::Exception&) {  // somebody is reading: it stays as it is, which is as good
  }
}

const fs::path& Store::file() const {
  return parts_->file;
}

void Store::copy_to(const fs::path& copy) const {
  const fs::path partial = copy.parent_path() / fmt::format(".{}.{}.partial", copy.filename().string(), ::getpid());
  try {
    parts_->back_up(partial);
    fs::rename(partial, copy);
  } catch (const std::runtime_error& error) {  // of SQLite or of the file system
    std::error_code ignored;
    fs::remove(partial, ignored);
    throw StoreError(fmt::format("{}: cannot copy the database to {}: {}\n      = its runs are unchanged",
                                 parts_->file.string(), copy.string(), error.what()));
  }
}

void Store::plan(const SweepPlan& plan) {
  parts_->transact([&] {
    const Provenance& from = plan.provenance;
    for (const auto& [name, value] : {std::pair("sweep", plan.sweep),
                                      {"title", plan.title},
                                      {"version", from.version},
                                      {"program", from.program},
                                      {"scenario", from.scenario},
                                      {"content", from.content},
                                      {"metrics", from.metrics},
                                      {"campaign", from.campaign()},
                                      // An earlier version replaces the campaign and leaves this entry as it is.
                                      {"revision", fmt::format("{} {}", plan.revision, from.campaign())},
                                      {"first_seed", fmt::format("{}", from.first_seed)},
                                      {"repetitions", fmt::format("{}", plan.repetitions)},
                                      {"until", text_of(plan.until)},
                                      {"repetitions_least", fmt::format("{}", plan.repetitions_least)},
                                      {"folder", plan.folder},
                                      {"presented_campaign", from.campaign()},
                                      {"variants", variants_text(plan.variants)},
                                      {"presentation", plan.presentation},
                                      {"notes", json_line(Json(plan.notes))},
                                      {"held_campaign", from.campaign()},
                                      {"held", json_line(Json(plan.held))},
                                      {"set", json_line(Json(plan.fixed))},
                                      {"paths", json_line(Json(plan.paths))}})
      parts_->set_meta(name, value);
    parts_->database->exec("UPDATE points SET ordinal = NULL");
    SQLite::Statement insert(*parts_->database,
                             "INSERT INTO points (parameters, ordinal) VALUES (?, ?) "
                             "ON CONFLICT (parameters) DO UPDATE SET ordinal = excluded.ordinal");
    for (std::size_t i = 0; i < plan.points.size(); i++) {
      insert.bind(1, parameters_json(plan.points[i]));
      insert.bind(2, static_cast<std::int64_t>(i));
      insert.exec();
      insert.reset();
    }
  });
}

bool Store::has_plan() const {
  return parts_->guarded([&] { return !parts_->meta("sweep").empty(); });
}

SweepPlan Store::plan() const {
  return parts_->guarded([&] {
    SweepPlan plan{.sweep = parts_->meta("sweep"), .title = parts_->meta("title")};
    if (plan.sweep.empty())
      throw StoreError(fmt::format("{}: this database holds no sweep yet", parts_->file.string()));
    plan.provenance = {.version = parts_->meta("version"),
                       .program = parts_->meta("program"),
                       .scenario = parts_->meta("scenario"),
                       .content = parts_->meta("content"),
                       .metrics = parts_->meta("metrics"),
                       .first_seed = std::stoull(parts_->meta("first_seed"))};
    plan.revision = parts_->revision();
    if (plan.revision > 2) {  // an earlier version leaves these entries as they are
      plan.folder = parts_->meta("folder");
      plan.notes = parse_json<Json>(parts_->meta("notes")).get<std::vector<std::string>>();
    }
    if (parts_->meta("presented_campaign") == parts_->meta("campaign")) {  // likewise
      plan.variants = variants_of(parts_->meta("variants"));
      plan.present(parts_->meta("presentation"));
    }
    if (parts_->meta("held_campaign") == parts_->meta("campaign"))
      plan.held = parse_json<Json>(parts_->meta("held")).get<HeldOverrides>();
    if (const std::string repetitions = parts_->meta("repetitions"); !repetitions.empty())
      plan.repetitions = std::stoull(repetitions);
    plan.until = stop_rule_of(parts_->meta("until"));
    if (const std::string least = parts_->meta("repetitions_least"); !least.empty())
      plan.repetitions_least = static_cast<std::uint32_t>(std::stoul(least));
    if (const std::string fixed = parts_->meta("set"); !fixed.empty())
      plan.fixed = parse_json<Json>(fixed).get<std::vector<std::string>>();
    plan.paths = parse_json<Json>(parts_->meta("paths")).get<std::vector<std::string>>();
    SQLite::Statement query(*parts_->database,
                            "SELECT parameters FROM points WHERE ordinal IS NOT NULL ORDER BY ordinal");
    while (query.executeStep()) plan.points.push_back(point_of(query.getColumn(0).getString(), plan.paths));

    if (plan.revision > 3) return plan;
    const auto count = [this](const std::string& metric) { return parts_->stored_values(metric); };
    const auto all = [](const std::string&) { return true; };
    for (std::string& warning : warnings_of_earlier_zeros(plan, parts_->current_metrics(all), count))
      plan.warnings.push_back(std::move(warning));
    return plan;
  });
}

std::string Store::version() const {
  return parts_->guarded([&] { return parts_->meta("version"); });
}

void Store::checkpoint() {
  parts_->guarded([&] {
    parts_->mark_open();
    parts_->database->exec("PRAGMA wal_checkpoint(PASSIVE)");
  });
}

void Store::require_file() {
  if (parts_->has_moved()) save_copy_and_fail({});
}

void Store::save_copy_and_fail(const std::vector<RunRecord>& further_runs) {
  const std::string problem =
      fmt::format("{}: the database was removed or replaced while runs were written to it", parts_->file.string());
  std::error_code failed;
  fs::path copy = parts_->copy_into(parts_->file.parent_path());
  if (copy.empty()) copy = parts_->copy_into(fs::temp_directory_path(failed));
  if (copy.empty()) throw StoreError(problem + "\n      = no copy of the finished runs could be written");
  Store saved(copy, Access::write);
  saved.add(further_runs);
  throw StoreError(fmt::format("{}\n      = the finished runs are saved in {}; name it as the database to continue",
                               problem, copy.string()));
}

void Store::add(const std::vector<RunRecord>& runs) {
  if (runs.empty()) return;
  if (parts_->has_moved()) save_copy_and_fail(runs);
  parts_->transact([&] {
    const std::string campaign = parts_->meta("campaign");
    for (const RunRecord& run : runs) parts_->insert(run, campaign);
  });
}

std::vector<RunInput> Store::run_inputs() const {
  std::vector<RunInput> inputs;
  if (!parts_->has_details) return inputs;
  parts_->guarded([&] {
    SQLite::Statement query(*parts_->database,
                            "SELECT DISTINCT path, hash FROM run_inputs i JOIN runs r ON i.run = r.id WHERE campaign = "
                            "(SELECT value FROM meta WHERE name = 'campaign') ORDER BY path, hash");
    while (query.executeStep()) inputs.push_back({query.getColumn(0).getString(), query.getColumn(1).getString()});
  });
  return inputs;
}

void Store::supersede_runs_using(const RunInput& input) {
  parts_->transact([&] {
    SQLite::Statement change(
        *parts_->database, fmt::format("{}id IN (SELECT run FROM run_inputs WHERE path = ? AND hash = ?)", kSupersede));
    change.bind(1, input.path);
    change.bind(2, input.hash);
    change.exec();
  });
}

void Store::supersede_points(const std::vector<std::size_t>& points) {
  parts_->transact([&] {
    SQLite::Statement change(
        *parts_->database,
        fmt::format("{}point IN (SELECT id FROM points WHERE ordinal IN (SELECT value FROM json_each(?)))",
                    kSupersede));
    change.bind(1, json_line(Json(points)));
    change.exec();
    parts_->database->exec("UPDATE notes SET resolved = ''; DELETE FROM run_results");
  });
}

void Store::hide_surplus() {
  const SweepPlan current = plan();
  parts_->transact([&] {
    parts_->database->exec("UPDATE notes SET surplus = 0 WHERE surplus = 1");
    if (current.until) parts_->hide_surplus(current);
  });
  require_file();
}

void Store::each_run(const std::function<void(RunRecord&&)>& visit, bool hidden) const {
  parts_->guarded([&] {
    const bool is_old = has_plan() && parts_->revision() < 3;
    const std::optional<SweepPlan> old = is_old ? std::optional(plan()) : std::nullopt;

    // A run stores a named metric even if it is 0. Without names, it cannot know which counts other runs will have.
    const auto is_count = [](const std::string& name) { return NamedCount::at(name).has_value(); };
    const bool keeps_all = has_plan() && parts_->revision() > 3 && !lists_metrics(parts_->meta("presentation"));
    const std::vector<std::string> counts = keeps_all ? parts_->current_metrics(is_count) : std::vector<std::string>();

    // Seeds are texts of digits: the shorter is the smaller.
    parts_->visit_runs(
        fmt::format("WHERE ordinal IS NOT NULL AND campaign = (SELECT value FROM meta WHERE name = 'campaign'){} "
                    "ORDER BY ordinal, length(seed), seed",
                    parts_->has_notes && !hidden ? " AND r.id NOT IN (SELECT run FROM notes WHERE surplus = 1)" : ""),
        {}, [&](RunRecord&& run, const std::string&) {
          if (old)
            for (std::string& warning : warnings_of_earlier_revision(*old, run))
              run.warnings.push_back(std::move(warning));
          if (!counts.empty()) add_unlisted_zeros(counts, run.metrics);
          visit(std::move(run));
        });
  });
}

void Store::each_point_settings(const std::function<void(std::size_t, const std::string&)>& visit) const {
  if (!parts_->has_settings) return;
  parts_->guarded([&] {
    // After a change of the first seed, several runs of a point have settings. SQLite takes those of the row with
    // max().
    SQLite::Statement query(*parts_->database,
                            "SELECT ordinal, settings, max(r.id) FROM run_settings s JOIN runs r ON s.run = r.id "
                            "JOIN points p ON r.point = p.id WHERE ordinal IS NOT NULL AND campaign = "
                            "(SELECT value FROM meta WHERE name = 'campaign') GROUP BY ordinal ORDER BY ordinal");
    while (query.executeStep())
      visit(static_cast<std::size_t>(query.getColumn(0).getInt64()), query.getColumn(1).getString());
  });
}

void Store::each_run_of(const SweepPlan& plan, const std::function<void(RunRecord&&)>& visit) const {
  std::map<std::string, std::size_t> numbers;
  for (std::size_t i = 0; i < plan.points.size(); i++) numbers.emplace(parameters_json(plan.points[i]), i);
  parts_->guarded([&] {
    parts_->visit_runs("WHERE campaign = ?", plan.provenance.campaign(),
                       [&](RunRecord&& run, const std::string& parameters) {
                         const auto number = numbers.find(parameters);
                         if (number == numbers.end()) return;
                         run.point = number->second;
                         visit(std::move(run));
                       });
  });
}

std::vector<RunRecord> Store::with_results_of(const std::string& resolved, const Point& point) const {
  const std::string condition = fmt::format(
      "WHERE r.id IN (SELECT run FROM notes WHERE resolved = ?) AND r.id <= {} ORDER BY parameters, r.id DESC",
      parts_->last_earlier_run);
  const std::string own = parameters_json(point);

  std::vector<RunRecord> found;
  parts_->guarded([&] {
    parts_->visit_runs(condition, resolved, [&](RunRecord&& run, const std::string& parameters) {
      run.resolved = resolved;
      found.insert(parameters == own ? found.begin() : found.end(), std::move(run));
    });
  });
  return found;
}

std::optional<RunRecord> Store::with_whole_results(const std::string& results_key) const {
  std::optional<RunRecord> found;
  if (!parts_->has_whole_results) return found;
  parts_->guarded([&] {
    SQLite::Statement query(*parts_->database, "SELECT run, packed FROM run_results WHERE key = ?");
    query.bind(1, results_key);
    if (!query.executeStep()) return;
    parts_->visit_runs("WHERE r.id = ?", query.getColumn(0).getString(), [&](RunRecord&& run, const std::string&) {
      run.packed_results = query.getColumn(1).getString();
      found = std::move(run);
    });
  });
  return found;
}

std::size_t Store::points_without_runs() const {
  return parts_->count(
      "SELECT count(*) FROM points p WHERE ordinal IS NOT NULL AND NOT EXISTS (SELECT 1 FROM runs WHERE campaign = "
      "(SELECT value FROM meta WHERE name = 'campaign') AND point = p.id)");
}

std::size_t Store::other_runs() const {
  return parts_->count(
      "SELECT count(*) FROM runs r JOIN points p ON r.point = p.id WHERE ordinal IS NULL OR campaign <> "
      "(SELECT value FROM meta WHERE name = 'campaign')");
}

}  // namespace conclave

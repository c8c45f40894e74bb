// Histories of operations that must pass, and histories that must fail, for each checker of programs.

#include <doctest/doctest.h>

#include <algorithm>
#include <string>

#include "core/catalog.hpp"
#include "core/random.hpp"
#include "observers/checkers/maelstrom/register_search.hpp"
#include "words/maelstrom/events.hpp"

namespace conclave {
namespace {

/// Tells a checker of a history, a millisecond for each moment.
class History {
 public:
  explicit History(std::string_view checker, const std::string& isolation = {}) {
    Value options = Value::map();
    if (!isolation.empty()) options.set("isolation", Value::scalar(isolation));
    Diagnostics diagnostics;
    checker_ = CheckerCatalog::configure(checker, options, diagnostics).make(RunFacts{roster_, 1, kStartOfRun, kNever});
    REQUIRE(diagnostics.empty());
  }

  History& begin(std::uint64_t process, const std::string& function, const char* asked = "null", bool final = false) {
    OperationBegun record;
    record.process = process, record.function = function, record.value.text = asked, record.final = final;
    return tell(record);
  }
  History& end(std::uint64_t process, std::string_view how, const char* answered = "null") {
    OperationEnded record;
    record.process = process, record.end = how, record.value.text = answered;
    return tell(record);
  }
  /// One after the other.
  History& ok(std::uint64_t process, const std::string& function, const char* asked, const char* answered,
              bool final = false) {
    return begin(process, function, asked, final).end(process, kOk, answered);
  }

  Verdict conclude() { return checker_->conclude({Time(std::chrono::seconds(100)), false}); }

  /// "ok", or the story of what is wrong, which some events must show.
  std::string verdict() {
    const Verdict found = conclude();
    CHECK_MESSAGE((found.holds || found.detail.starts_with("unknown") || !found.subject.events.empty()), found.detail);
    CHECK(found.judged.has_value());
    return found.holds ? "ok" : found.detail;
  }
  bool says(std::string_view part) { return verdict().find(part) != std::string::npos; }

 private:
  template <class Kind>
  History& tell(Kind record) {
    now_ += std::chrono::milliseconds(1);
    checker_->observe({.time = now_,
                       .agent = AgentId{0},
                       .kind = EventKind::emitted,
                       .type = &kRecordType<Kind>,
                       .record = share(std::move(record))});
    return *this;
  }

  Roster roster_;
  std::shared_ptr<Checker> checker_;
  Time now_;
};

}  // namespace

TEST_CASE("maelstrom: echoes and ids") {
  CHECK(History("echoes").ok(0, "echo", R"("a")", R"("a")").verdict() == "ok");
  CHECK(History("echoes").ok(0, "echo", R"("a")", R"("b")").says(R"("a" at)"));
  CHECK(History("unique_ids").ok(0, "generate", "null", "1").ok(1, "generate", "null", R"("1")").verdict() == "ok");
  CHECK(History("unique_ids").ok(0, "generate", "null", "[1,2]").ok(1, "generate", "null", "[1,2]").says("[1,2]"));
}

TEST_CASE("maelstrom: a set may be read late, but not lose anything") {
  CHECK(History("set_full").ok(0, "add", "1", "1").ok(1, "read", "null", "[]").ok(1, "read", "null", "[1]").verdict() ==
        "ok");
  CHECK(
      History("set_full").ok(0, "add", "1", "1").ok(1, "read", "null", "[1]").ok(1, "read", "null", "[]").says("lost"));
  CHECK(History("set_full").ok(0, "add", "1", "1").ok(1, "read", "null", "[]").says("lost"));
  CHECK(History("set_full").begin(0, "add", "1").end(0, kInfo).ok(1, "read", "null", "[]").says("unknown"));
  CHECK(History("set_full").ok(0, "add", "1", "1").says("unknown"));
}

TEST_CASE("maelstrom: a counter is the sum of what was added, and perhaps of what nobody knows") {
  const auto counted = [](const char* read) {
    return History("counter")
        .ok(0, "add", "3", "3")
        .begin(1, "add", "5")
        .end(1, kInfo)
        .begin(2, "add", "7")
        .end(2, kFail)
        .ok(0, "read", "null", read, true)
        .verdict();
  };
  CHECK(counted("3") == "ok");
  CHECK(counted("8") == "ok");
  CHECK(counted("10").find("3 to 8") != std::string::npos);
  CHECK(counted("5").find("read 5") != std::string::npos);
}

TEST_CASE("maelstrom: operations succeed at least once of each kind") {
  CHECK(History("operations").ok(0, "add", "1", "1").begin(0, "add").end(0, kFail).verdict() == "ok");
  CHECK(History("operations").ok(0, "add", "1", "1").begin(0, "read").end(0, kFail).says("none of 1 operation `read`"));
  CHECK(History("operations").says("unknown"));
}

TEST_CASE("maelstrom: a register is linearizable") {
  CHECK(History("linearizable").ok(0, "write", "[0,1]", "[0,1]").ok(1, "read", "[0,null]", "[0,1]").verdict() == "ok");
  CHECK(History("linearizable")
            .ok(0, "write", "[0,1]", "[0,1]")
            .ok(0, "write", "[0,2]", "[0,2]")
            .ok(1, "read", "[0,null]", "[0,1]")
            .says("the key held 2"));
  CHECK(History("linearizable").ok(0, "cas", "[0,[1,2]]", "[0,[1,2]]").says("the key held nothing"));
  const Verdict stale = History("linearizable")
                            .ok(0, "write", "[0,1]", "[0,1]")
                            .ok(0, "write", "[0,2]", "[0,2]")
                            .ok(1, "read", "[0,null]", "[0,1]")
                            .conclude();
  std::vector<double> shown_ms;  // the later write and the read, each from its beginning to its end
  for (const EventPlace& event : stale.subject.events) shown_ms.push_back(seconds(event.time) * 1000);
  CHECK(shown_ms == std::vector<double>{3, 4, 5, 6});
  // Written by nobody knows whom: once read it must stay.
  History open("linearizable");
  open.begin(0, "write", "[0,1]").end(0, kInfo).ok(1, "write", "[0,2]", "[0,2]").ok(1, "read", "[0,null]", "[0,1]");
  CHECK(open.verdict() == "ok");
  CHECK(open.ok(1, "read", "[0,null]", "[0,2]").says("the key held 1"));
}

namespace {

/// A history of a register that has taken each operation at an instant between its beginning and its end.
std::vector<RegisterOperation> lived(Random& draws, std::size_t count, std::uint32_t processes) {
  std::vector<std::pair<std::int64_t, RegisterOperation>> all;  // with that instant
  std::vector<std::int64_t> free(processes, 0);
  for (std::size_t i = 0; i < count; i++) {
    std::int64_t& now = free[i % processes];
    const auto step = [&now, &draws] { return now += 1 + static_cast<std::int64_t>(draws.below(50)); };
    RegisterOperation operation{.kind = static_cast<RegisterOperation::Kind>(draws.below(3)),
                                .value = 1 + static_cast<std::uint32_t>(draws.below(4)),
                                .expected = 1 + static_cast<std::uint32_t>(draws.below(4)),
                                .begun = Time(Duration(step()))};
    const std::int64_t instant = step();
    operation.ended = Time(Duration(step()));
    all.emplace_back(instant, operation);
  }
  std::stable_sort(all.begin(), all.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  std::vector<RegisterOperation> history;
  std::uint32_t value = 0;
  for (auto& [instant, operation] : all) {
    if (operation.kind == RegisterOperation::Kind::compare_and_set && operation.expected != value) continue;  // failed
    if (operation.kind == RegisterOperation::Kind::read) operation.value = value;
    value = operation.value;
    if (operation.kind != RegisterOperation::Kind::read && draws.below(2000) == 0) operation.ended = kNever;
    history.push_back(operation);
  }
  return history;
}

/// The same by trying all orders, for a few operations.
bool linearizable_by_trial(const std::vector<RegisterOperation>& all, std::uint32_t value, std::uint32_t placed) {
  bool done = true;
  for (std::size_t i = 0; i < all.size(); i++) done = done && ((placed >> i & 1) != 0 || all[i].ended == kNever);
  if (done) return true;
  for (std::size_t i = 0; i < all.size(); i++) {
    if ((placed >> i & 1) != 0) continue;
    bool first = true;  // nobody who must come before it is left
    for (std::size_t k = 0; k < all.size(); k++)
      first = first && ((placed >> k & 1) != 0 || all[k].ended >= all[i].begun);
    using Kind = RegisterOperation::Kind;
    const bool fits =
        all[i].kind == Kind::write || value == (all[i].kind == Kind::read ? all[i].value : all[i].expected);
    if (first && fits && linearizable_by_trial(all, all[i].value, placed | 1u << i)) return true;
  }
  return false;
}

}  // namespace

TEST_CASE("maelstrom: the search for an order agrees with trying all of them") {
  Random draws(Stream(7, "register"));
  std::size_t linearizable = 0;
  for (int round = 0; round < 1000; round++) {
    std::vector<RegisterOperation> history = lived(draws, 7, 3);
    for (RegisterOperation& operation : history) {
      if (draws.below(4) == 0) operation.value = 1 + static_cast<std::uint32_t>(draws.below(4));
      if (draws.below(10) == 0) operation.ended = kNever;
    }
    const bool expected = linearizable_by_trial(history, 0, 0);
    REQUIRE(search_register(history).linearizable == expected);
    linearizable += expected;
  }
  CHECK(linearizable > 100);
  CHECK(linearizable < 950);
}

TEST_CASE("maelstrom: ten thousand operations on one register are judged") {
  Random draws(Stream(8, "register"));
  std::vector<RegisterOperation> history = lived(draws, 15'000, 10);
  REQUIRE(history.size() > 9'000);
  CHECK(search_register(history).linearizable);
  const auto last = std::find_if(history.rbegin(), history.rend(),
                                 [](const auto& each) { return each.kind == RegisterOperation::Kind::read; });
  last->value = 9;  // which nobody has written
  CHECK_FALSE(search_register(history).linearizable);
}

TEST_CASE("maelstrom: transactions on lists") {
  const auto judged = [](const std::string& isolation, std::initializer_list<std::pair<const char*, const char*>> all) {
    History history("transactions", isolation);
    for (const auto& [asked, answered] : all) history.ok(0, "txn", asked, answered);
    return history.verdict();
  };
  const char* append1 = R"([["append",1,1]])";
  const char* append2 = R"([["append",1,2]])";
  const char* read = R"([["r",1,null]])";
  CHECK(judged("strict-serializable", {{append1, append1}, {append2, append2}, {read, R"([["r",1,[1,2]]])"}}) == "ok");
  CHECK(judged("strict-serializable", {{append1, append1}, {read, read}}).find("real time") != std::string::npos);
  CHECK(judged("serializable", {{append1, append1}, {read, read}}) == "ok");
  CHECK(judged("read-committed",
               {{append1, append1}, {append2, append2}, {read, R"([["r",1,[1,2]]])"}, {read, R"([["r",1,[2]]])"}})
            .find("incompatible") != std::string::npos);
  CHECK(judged("read-committed", {{append1, append1}, {read, R"([["r",1,[1,7]]])"}}).find("nowhere") !=
        std::string::npos);
  CHECK(judged("snapshot-isolation", {{R"([["append",1,1],["r",1,null]])", R"([["append",1,1],["r",1,null]])"}})
            .find("internal") != std::string::npos);
  CHECK(judged("read-uncommitted", {{append1, append1}, {read, R"([["r",1,[1,1]]])"}}).find("duplicate") !=
        std::string::npos);
  // A register that holds nothing is zero to some.
  const char *write = R"([["w",1,1]])", *zero = R"([["r",1,0]])";
  CHECK(judged("strict-serializable", {{read, zero}, {write, write}, {read, R"([["r",1,1]])"}}) == "ok");
  CHECK(judged("strict-serializable", {{write, write}, {read, zero}}).find("real time") != std::string::npos);
  CHECK(judged("read-committed", {{write, write}, {read, R"([["r",1,7]])"}}).find("nowhere") != std::string::npos);
}

TEST_CASE("maelstrom: cycles of transactions have the names that the literature gives them") {
  // Each reads what the other has not written yet: write skew.
  const auto skew = [](const std::string& isolation) {
    return History("transactions", isolation)
        .begin(0, "txn", R"([["r",1,null],["append",2,1]])")
        .begin(1, "txn", R"([["r",2,null],["append",1,1]])")
        .end(0, kOk, R"([["r",1,null],["append",2,1]])")
        .end(1, kOk, R"([["r",2,null],["append",1,1]])")
        .ok(2, "txn", R"([["r",1,null],["r",2,null]])", R"([["r",1,[1]],["r",2,[1]]])")
        .verdict();
  };
  CHECK(skew("serializable").starts_with("G2"));
  CHECK(skew("snapshot-isolation") == "ok");
  // Two keys are appended to in opposite orders: dirty write.
  History dirty("transactions", "read-uncommitted");
  dirty.begin(0, "txn", "[]").begin(1, "txn", "[]");
  dirty.end(0, kOk, R"([["append",1,1],["append",2,1]])").end(1, kOk, R"([["append",1,2],["append",2,2]])");
  CHECK(dirty.ok(2, "txn", "[]", R"([["r",1,[1,2]],["r",2,[2,1]]])").says("G0"));
  // One sees half of another.
  History half("transactions", "snapshot-isolation");
  half.begin(0, "txn", "[]").begin(1, "txn", "[]");
  half.end(0, kOk, R"([["append",1,1],["append",2,1]])").end(1, kOk, R"([["r",1,[1]],["r",2,null]])");
  CHECK(half.ok(2, "txn", "[]", R"([["r",2,[1]]])").says("G-single"));
}

TEST_CASE("maelstrom: transactions on registers") {
  History lost("transactions", "serializable");
  lost.ok(0, "txn", "[]", R"([["w",1,1]])").begin(0, "txn", "[]").begin(1, "txn", "[]");
  lost.end(0, kOk, R"([["r",1,1],["w",1,2]])").end(1, kOk, R"([["r",1,1],["w",1,3]])");
  CHECK(lost.says("G2"));
  History aborted("transactions", "read-committed");
  aborted.begin(0, "txn", R"([["w",1,1]])").end(0, kFail).ok(0, "txn", "[]", R"([["r",1,1]])");
  CHECK(aborted.says("G1a"));
  History halfway("transactions", "read-committed");
  halfway.ok(0, "txn", "[]", R"([["w",1,1],["w",1,2]])").ok(0, "txn", "[]", R"([["r",1,1]])");
  CHECK(halfway.says("G1b"));
  CHECK(History("transactions").ok(0, "txn", "[]", R"([["w",1,1]])").ok(1, "txn", "[]", R"([["r",1,1]])").verdict() ==
        "ok");
}

TEST_CASE("maelstrom: logs") {
  const auto logs = [] {
    return History("logs").ok(0, "send", R"(["k",1])", R"(["k",1,0])").ok(0, "send", R"(["k",2])", R"(["k",2,5])");
  };
  CHECK(logs().ok(1, "poll", "null", R"({"k":[[0,1],[5,2]]})").verdict() == "ok");
  CHECK(logs().ok(1, "poll", "null", R"({"k":[[0,1]]})").says("unseen"));
  CHECK(logs().ok(1, "poll", "null", R"({"k":[[5,2]]})").says("lost write"));
  CHECK(logs().ok(1, "poll", "null", R"({"k":[[0,2]]})").says("inconsistent offsets"));
  CHECK(logs().ok(1, "poll", "null", R"({"k":[[0,1],[5,2],[6,2]]})").says("duplicate"));
  CHECK(logs().ok(1, "poll", "null", R"({"k":[[5,2],[0,1]]})").says("nonmonotonic poll"));
  CHECK(logs().ok(0, "send", R"(["k",3])", R"(["k",3,3])").says("nonmonotonic send"));
  const char* two = R"({"k":[[0,1],[5,2]]})";
  CHECK(logs().ok(2, "send", R"(["k",3])", R"(["k",3,3])").ok(1, "poll", "null", two).says("poll skip"));
  CHECK(logs().ok(1, "poll", "null", two).ok(1, "poll", "null", two).says("nonmonotonic poll"));
  CHECK(logs().ok(1, "poll", "null", two).ok(1, "assign", "[]", R"(["j"])").ok(1, "poll", "null", two).verdict() ==
        "ok");
}

TEST_CASE("maelstrom: an editor sees the members of a message, and not its envelope") {
  struct Raise final : FieldEditor {
    void number(std::string_view name, std::uint64_t& value) override {
      if (name == "message") value++;
    }
    void text(std::string_view, std::string& value) override { value += "!"; }
  } raise;
  JsonText body(Json{{"type", "broadcast"}, {"msg_id", 3}, {"message", {1, 2}}, {"by", "me"}});
  OperationBegun record;
  record.value = body;
  const RecordPtr changed = record.type->edit(record, raise);
  const Json seen = changed->as<OperationBegun>()->value.parse();
  CHECK(seen == Json{{"type", "broadcast"}, {"msg_id", 3}, {"message", {2, 3}}, {"by", "me!"}});
  CHECK(Json::parse(changed->json())["value"] == seen);
  const RecordPtr back = decode_record(record.encode().bytes);
  REQUIRE(back);
  CHECK(back->as<OperationBegun>()->value == body);
}

}  // namespace conclave

// Compares the checker of transactions with an oracle that tries every commit order and every snapshot. The oracle
// follows the operational definitions of the models, and knows nothing of dependency graphs.

#include <array>

#include "timed_history.hpp"

namespace conclave {
namespace {

/// The values written to each of two keys, in order.
using Database = std::array<std::vector<int>, 2>;

struct Model {
  const char* name;
  enum class Reads { any_committed, snapshot, latest } reads;
  enum class Order { none, session, real_time } order;
};

Json read_result(const std::vector<int>& values, bool lists) {
  return values.empty() ? Json() : lists ? Json(values) : Json(values.back());
}

Database after_commit(Database database, const TimedOperation& transaction) {
  for (const Json& step : transaction.asked)
    if (step[0] != "r") database.at(step[1].get<std::size_t>()).push_back(step[2]);
  return database;
}

struct TransactionMix {
  bool lists;
  /// If true, the history determines the order of all writes: lists are read at the end, and registers are read before
  /// they are written.
  bool complete;
};

void choose_steps(TimedOperation& transaction, TransactionMix mix, int& last_value, Random& draws) {
  transaction.function = "txn", transaction.asked = Json::array();
  for (std::uint64_t steps = 1 + draws.below(3); steps > 0; steps--) {
    const std::uint64_t key = draws.below(2);
    const bool writes = draws.below(2) == 0;
    if (!writes || (!mix.lists && mix.complete)) transaction.asked.push_back({"r", key, nullptr});
    if (writes) transaction.asked.push_back({mix.lists ? "append" : "w", key, ++last_value});
  }
}

/// A faulty database: it commits in almost the order of invocation, and reads from old, mixed or future states.
TimedHistory random_transactions(Random& draws, TransactionMix mix) {
  TimedHistory history = random_schedule(draws, 4);
  std::array<std::size_t, 4> order{0, 1, 2, 3};
  if (draws.below(3) == 0) std::swap(order.at(draws.below(4)), order.at(draws.below(4)));
  std::vector<Database> states(1);
  std::array<std::size_t, 4> positions{};
  int last_value = 0;
  for (const std::size_t i : order) {
    choose_steps(history[i], mix, last_value, draws);
    positions.at(i) = states.size() - 1;
    if (history[i].ok() || draws.below(history[i].end == kInfo ? 2 : 4) == 0)
      states.push_back(after_commit(states.back(), history[i]));
  }
  for (const std::size_t i : order) {
    const std::size_t snapshot = draws.below(3) == 0 ? draws.below(positions.at(i) + 1) : positions.at(i);
    Database own;
    history[i].answered = history[i].asked;
    for (Json& step : history[i].answered) {
      const auto key = step[1].get<std::size_t>();
      std::vector<int> values =
          states[draws.below(6) == 0 && own.at(key).empty() ? draws.below(states.size()) : snapshot].at(key);
      values.insert(values.end(), own.at(key).begin(), own.at(key).end());
      step[0] == "r" ? void(step[2] = read_result(values, mix.lists)) : own.at(key).push_back(step[2]);
    }
  }
  if (mix.lists && mix.complete) {
    TimedOperation& last = append_last(history, "txn");
    last.asked = {{"r", 0, nullptr}, {"r", 1, nullptr}};
    last.answered = {{"r", 0, read_result(states.back()[0], true)}, {"r", 1, read_result(states.back()[1], true)}};
  }
  return history;
}

class TransactionOracle {
 public:
  TransactionOracle(const TimedHistory& history, const Model& model, bool lists)
      : history_(history), model_(model), lists_(lists) {}

  /// Tries each transaction as the next one to commit.
  bool can_finish() {
    bool finished = true;
    for (const TimedOperation& next : history_) {
      if (next.end == kFail || position_of(next) < committed_.size()) continue;
      finished = finished && !next.ok();
      if (!can_commit(next)) continue;
      committed_.push_back(&next), states_.push_back(after_commit(states_.back(), next));
      if (can_finish()) return true;
      committed_.pop_back(), states_.pop_back();
    }
    return finished;
  }

 private:
  std::size_t position_of(const TimedOperation& transaction) const {
    return static_cast<std::size_t>(std::find(committed_.begin(), committed_.end(), &transaction) - committed_.begin());
  }

  bool can_commit(const TimedOperation& next) const {
    std::size_t oldest = 0;  // of the states that it may read
    for (const TimedOperation& other : history_) {
      const bool ordered = model_.order == Model::Order::real_time ||
                           (model_.order == Model::Order::session && other.process == next.process);
      if (ordered && other.ok() && other.ended < next.begun) oldest = std::max(oldest, position_of(other) + 1);
    }
    const std::size_t latest = committed_.size();
    if (oldest > latest) return false;
    if (!next.ok()) return true;
    if (model_.reads == Model::Reads::any_committed) return reads_fit(next, 0, latest);
    for (std::size_t snapshot = model_.reads == Model::Reads::latest ? latest : oldest; snapshot <= latest;
         snapshot++) {
      const auto conflicts = [&](const Json& step) {
        const auto key = step[1].get<std::size_t>();
        return step[0] != "r" && states_[snapshot].at(key) != states_[latest].at(key);
      };
      if (std::none_of(next.asked.begin(), next.asked.end(), conflicts) && reads_fit(next, snapshot, snapshot))
        return true;
    }
    return false;
  }

  /// Each read returns one of these states. After a write, it returns the latest state and the own writes.
  bool reads_fit(const TimedOperation& next, std::size_t oldest, std::size_t newest) const {
    Database own;
    for (const Json& step : next.answered) {
      const auto key = step[1].get<std::size_t>();
      bool fits = step[0] != "r";
      if (fits) own.at(key).push_back(step[2]);
      for (std::size_t state = own.at(key).empty() ? oldest : newest; !fits && state <= newest; state++) {
        std::vector<int> values = states_[state].at(key);
        values.insert(values.end(), own.at(key).begin(), own.at(key).end());
        fits = read_result(values, lists_) == step[2];
      }
      if (!fits) return false;
    }
    return true;
  }

  const TimedHistory& history_;
  const Model model_;
  const bool lists_;
  std::vector<const TimedOperation*> committed_;
  std::vector<Database> states_{Database{}};
};

constexpr Model kModels[] = {{"read-committed", Model::Reads::any_committed, Model::Order::none},
                             {"strong-session-read-committed", Model::Reads::any_committed, Model::Order::session},
                             {"snapshot-isolation", Model::Reads::snapshot, Model::Order::none},
                             {"strong-session-snapshot-isolation", Model::Reads::snapshot, Model::Order::session},
                             {"strong-snapshot-isolation", Model::Reads::snapshot, Model::Order::real_time},
                             {"serializable", Model::Reads::latest, Model::Order::none},
                             {"strong-session-serializable", Model::Reads::latest, Model::Order::session},
                             {"strict-serializable", Model::Reads::latest, Model::Order::real_time}};

}  // namespace

TEST_CASE("maelstrom: if the order of writes is known, the transaction checker agrees with trying all executions") {
  for (const Model& model : kModels)
    for (const bool lists : {true, false}) {
      const auto generate = [lists](Random& draws) {
        TimedHistory history = random_transactions(draws, {lists, true});
        // The reads of an unfinished transaction are unknown, and so is the version that it overwrote.
        for (TimedOperation& each : history)
          if (!lists && each.end == kInfo) each.end = kOk;
        return history;
      };
      compare_with_oracle(
          "transactions", 400, generate,
          [&](const TimedHistory& history) { return TransactionOracle(history, model, lists).can_finish(); },
          model.name);
    }
}

TEST_CASE("maelstrom: with blind writes, the transaction checker reports only real anomalies") {
  Random draws(Stream(46, "blind writes"));
  int reported = 0;
  for (int round = 0; round < 2000; round++) {
    const bool lists = draws.below(2) == 0;
    const Model& model = kModels[draws.below(std::size(kModels))];
    const TimedHistory history = random_transactions(draws, {lists, false});
    const Verdict verdict = check_history("transactions", history, model.name);
    if (!is_violation(verdict)) continue;
    reported++;
    if (TransactionOracle(history, model, lists).can_finish())
      FAIL(model.name, ": ", verdict.detail, history_text(history));
  }
  CHECK(reported > 200);
}

TEST_CASE("maelstrom: the weaker models forbid the anomalies that Elle reports for them") {
  const auto concurrent = [](std::initializer_list<const char*> transactions) {
    TimedHistory history;
    for (const char* steps : transactions) {
      const int number = static_cast<int>(history.size());
      history.push_back(
          {history.size(), "txn", parse_exact_json(steps), parse_exact_json(steps), kOk, number, 100 + number});
    }
    return history;
  };
  const TimedHistory anomalies[] = {
      concurrent({R"([["r",1,1],["w",1,1]])"}),                                                // future read
      concurrent({R"([["w",1,1],["r",1,null]])"}),                                             // internal
      concurrent({R"([["w",1,1]])", R"([["r",1,1],["w",1,2]])", R"([["r",1,1],["w",1,3]])"}),  // lost update
      concurrent({R"([["w",1,1],["w",2,1]])", R"([["r",1,1],["r",2,null]])"}),                 // G-single
      concurrent({R"([["r",1,null],["w",2,1]])", R"([["r",2,null],["w",1,1]])"})};             // write skew
  for (const auto& [model, forbidden] : {std::pair("read-uncommitted", "-----"),
                                         {"monotonic-atomic-view", "x----"},
                                         {"read-atomic", "xx---"},
                                         {"cursor-stability", "x-x--"},
                                         {"consistent-view", "x-xx-"},
                                         {"snapshot-isolation", "xxxx-"},
                                         {"repeatable-read", "x-xxx"},
                                         {"strong-serializable", "xxxxx"}}) {
    std::string found;
    for (const TimedHistory& history : anomalies)
      found += check_history("transactions", history, model).holds ? '-' : 'x';
    CHECK((model + (" " + found)) == (model + std::string(" ") + forbidden));
  }
}

}  // namespace conclave

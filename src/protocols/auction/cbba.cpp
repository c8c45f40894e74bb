// CBBA, the consensus-based bundle algorithm: Choi, Brunet, How, "Consensus-Based Decentralized Auctions for Robust
// Task Allocation", IEEE Transactions on Robotics 25, 2009. Tasks are auctioned without an auctioneer.
//
//   round:   build the bundle     bid for the tasks that are worth most, where its bid beats the best that it knows of
//            tell the neighbours  the table: winning bid and winner of each task, and how fresh its word of each agent
//            take in theirs       keep, copy or forget, by a fixed table of cases (bundle_consensus.hpp); who is outbid
//                                 for a task gives it up, and all that it took after it
//
// When what an agent knows has not changed for `quiet` rounds it takes its bundle as agreed, and does the work. On a
// network that loses nothing, after at most N_min * D rounds (N_min tasks that can be taken, D the diameter of the
// graph) no two have the same task, and the bundles are worth at least half of the optimum. A round is then as long as
// a table travels: where that is longer than the time between two of them, several of these count as one.
//
// What a task is worth to an agent is its value less what it costs this agent. With `travel` it also hangs on the
// others of the bundle, for the agent has to get there, and late is worth less (words/auction/bundle_worth.hpp). A task
// is inserted where it adds most to the route. The paper's promises ask that a task never adds more to a larger bundle.
// Where it can, on a tour, an agent bids no more than for the task before: then the agents agree all the same, but on
// how good a plan nobody knows (Johnson, Choi, How, "Allowing Non-Submodular Score Functions in Distributed Task
// Allocation", CDC 2012).
//
// "Agreed" is each agent's own guess: on a lossy network two can hold one task, or nobody.
//
// An agent that was down also asks its neighbours whether they have agreed meanwhile, and leaves them their tasks
// (bundle_finals.hpp). With `quorum`, so does an agent that was cut off from the majority. Other agents may agree
// before its new bids reach them, so an agent that returns late bids only for tasks without a winner.

#include <fmt/core.h>

#include <algorithm>
#include <optional>
#include <set>

#include "core/catalog.hpp"
#include "core/derivation.hpp"
#include "core/distribution.hpp"
#include "protocols/auction/bundle_consensus.hpp"
#include "protocols/auction/bundle_finals.hpp"
#include "protocols/auction/own_data.hpp"
#include "words/auction/events.hpp"
#include "words/auction/follow_up.hpp"

namespace conclave {

/// Who talks to whom.
enum class Neighbours { all, ring };
template <>
struct Choices<Neighbours> {
  static constexpr std::pair<Neighbours, std::string_view> kNames[] = {{Neighbours::all, "all"},
                                                                       {Neighbours::ring, "ring"}};
};

/// How an agent gets to its tasks.
enum class Travel { none, shuttle, tour };
template <>
struct Choices<Travel> {
  static constexpr std::pair<Travel, std::string_view> kNames[] = {
      {Travel::none, "none"}, {Travel::shuttle, "shuttle"}, {Travel::tour, "tour"}};
};

/// A task that everybody knows of, where it differs from the others.
struct BundleTask {
  std::string name{kUnnamedTask};
  std::optional<Factor> value;
  std::optional<ComputeSpeed> operations;
  std::optional<Coordinate> x, y;
  static const ParamTable& params() {
    static const auto table = Params<BundleTask>()
                                  .add("name", &BundleTask::name, "name in reports, and of its column in `costs`")
                                  .add("value", &BundleTask::value, "the value of the task")
                                  .add("operations", &BundleTask::operations, "work computed on its agent's host")
                                  .add("x", &BundleTask::x, "its x coordinate; random if neither coordinate is given")
                                  .only_if("travel is not none")
                                  .add("y", &BundleTask::y, "its y coordinate")
                                  .only_if("travel is not none");
    return table;
  }
};

/// How many tasks there are, or what they are.
struct BundleTasks {
  std::uint32_t count = 10;
  TableOf<BundleTask> list;  ///< empty if only their number is given
};
template <>
struct ParamType<BundleTasks> {
  using List = ParamType<TableOf<BundleTask>>;
  static std::string name() { return "integer, or " + List::name(); }
  static std::string schema() { return R"({"anyOf":[{"type":"integer","minimum":1},)" + List::schema() + "]}"; }
  static std::optional<BundleTasks> read(const Value& value, Diagnostics& diagnostics) {
    constexpr std::uint32_t kTasksMax = 10'000;
    BundleTasks tasks;
    if (value.is_list()) {
      std::optional<TableOf<BundleTask>> list = List::read(value, diagnostics);
      if (!list) return std::nullopt;
      tasks.list = std::move(*list);
    }
    const std::optional<std::uint32_t> count = value.is_list() ? static_cast<std::uint32_t>(tasks.list.size())
                                                               : ParamType<std::uint32_t>::read(value, diagnostics);
    if (!count) return std::nullopt;
    tasks.count = *count;
    if (*count >= 1 && *count <= kTasksMax) return tasks;
    diagnostics.error(value.at, fmt::format("{} tasks", *count), fmt::format("expected 1 to {}", kTasksMax));
    return std::nullopt;
  }
  static Value write(const BundleTasks& tasks) {
    return tasks.list.empty() ? ParamType<std::uint32_t>::write(tasks.count) : List::write(tasks.list);
  }
};
template <>
struct SectionOf<BundleTasks> : SectionOf<BundleTask> {};

/// What an agent has of its own.
struct BundleMember {
  std::optional<std::uint32_t> capacity;
  std::optional<Coordinate> x, y;
  static const ParamTable& params() {
    static const auto table = Params<BundleMember>()
                                  .add("capacity", &BundleMember::capacity, "maximum number of its tasks", {.least = 1})
                                  .add("x", &BundleMember::x, "x coordinate of its home; random if neither is given")
                                  .only_if("travel is not none")
                                  .add("y", &BundleMember::y, "y coordinate of its home")
                                  .only_if("travel is not none");
    return table;
  }
};

namespace {

class Cbba final : public Protocol {
 public:
  /// What holds for each agent of the group alike.
  struct Rules {
    std::uint32_t capacity = 2;
    Factor value = Factor::of(100);
    Factor cost_least = Factor::of(10);
    Factor cost_most = Factor::of(90);
    ComputeSpeed operations{0};
    Travel travel = Travel::none;
    Duration crossing = std::chrono::seconds(10);
    Duration half_life = std::chrono::seconds(10);
    Neighbours neighbours = Neighbours::all;
    Duration round = std::chrono::milliseconds(10);
    bool pace = true;
    std::optional<std::uint32_t> quiet;
    bool quorum = false;
  };
  struct Options : Rules {
    BundleTasks tasks;
    TableOf<BundleMember> members;
    CostTable costs;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("tasks", &Options::tasks, "the tasks that all agents know: their number, or a list")
              .add("capacity", &Options::capacity, "maximum number of tasks for one agent", {.least = 1})
              .add("value", &Options::value, "the value of a task")
              .add("cost_least", &Options::cost_least, "minimum of a task's cost, which is sampled for each agent")
              .only_if("costs is not given")
              .add("cost_most", &Options::cost_most, "maximum of a task's cost")
              .only_if("costs is not given")
              .add("members", &Options::members, "individual properties: one row for each agent of the group")
              .add("costs", &Options::costs, std::string(kCostsMeaning))
              .add("operations", &Options::operations, "work of a task on its agent's host, for example `2Gf`")
              .add("travel", &Options::travel,
                   "none: no travel; shuttle: return home after each task; tour: travel from task to task")
              .add("crossing", &Options::crossing,
                   "travel time per unit of distance; random homes and tasks lie in the unit square")
              .only_if("travel is not none")
              .add("half_life", &Options::half_life, "a task that is reached this much later is worth half",
                   {.least = Duration(1)})
              .only_if("travel is not none")
              .add("neighbours", &Options::neighbours,
                   "communication graph: all to all, or each agent with its two neighbours in a ring")
              .add("round", &Options::round,
                   "time between two tables. By default at least twice the time to send a table to all neighbours or "
                   "to process theirs, and at least a quarter of the one-way delay",
                   {.least = Duration(1)})
              .add("pace", &Options::pace,
                   "delay a table until the previous one has left the link; false lets tables pile up")
              .add("quiet", &Options::quiet,
                   "rounds without a change after which an agent takes its bundle as agreed. By default twice the "
                   "diameter plus two, each as long as the slowest table took to arrive")
              .add("quorum", &Options::quorum,
                   "agree only while more than half of the group is reachable; this prevents conflicts during a "
                   "partition, but no agent agrees if half of them have crashed");
      return table;
    }
  };

  Cbba(const Options& options, const Deployment& deployment)
      : options_(options),
        group_(deployment.group.agents),
        capacity_(options.capacity),
        diameter_(options.neighbours == Neighbours::ring ? std::max(1u, group_.count / 2) : 1),
        quiet_max_(options.quiet.value_or(2 * diameter_ + 2)),
        operations_(options.tasks.count, options.operations.flops),
        beliefs_(options.tasks.count, group_.count),
        finals_(options.tasks.count),
        latest_tables_(group_.count) {
    const std::uint32_t own = group_.rank(deployment.self);
    if (own < options.members.size()) capacity_ = options.members[own].capacity.value_or(capacity_);
    const std::vector<BundleTask>& list = options.tasks.list;
    for (std::size_t i = 0; i < list.size(); i++)
      operations_[i] = list[i].operations.value_or(options.operations).flops;
    worth_.scores = scores(options, deployment);
    if (options.travel != Travel::none) worth_.journey = journey(options, deployment);
  }

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    const Value* at = written.is_map() ? written.find("cost_least") : nullptr;
    if (options.cost_least > options.cost_most)
      diagnostics.error(at ? at->at : written.at, fmt::format("cost_least is {}, above cost_most, {}",
                                                              text(options.cost_least), text(options.cost_most)));
    check_one_each(options.members.size(), "members", deployment, written, diagnostics);
    check_costs(options.costs, deployment, written, diagnostics);
    for (const BundleTask& task : options.tasks.list) check_column(options.costs, task.name, written, diagnostics);
    const auto placed = [](const auto& each) { return each.x || each.y; };
    if (options.travel == Travel::none && (std::any_of(options.members.begin(), options.members.end(), placed) ||
                                           std::any_of(options.tasks.list.begin(), options.tasks.list.end(), placed)))
      diagnostics.error(written.at, "there are places, but nobody travels",
                        "expected `travel: shuttle` or `travel: tour`");
  }

  static void derive(Options& options, const Deployment& deployment, Derivation& derivation) {
    const AgentRange group = deployment.group.agents;
    const std::uint32_t neighbours =
        std::min(group.count - 1, options.neighbours == Neighbours::ring ? 2 : group.count);
    BundleTable table;
    table.bids.resize(options.tasks.count), table.winners.resize(options.tasks.count), table.heard.resize(group.count);
    const MessageEstimate size{.bytes = table.encode().wire_bytes()};
    const PathEstimate path = deployment.estimate.between(group, group);
    const Duration busy = std::max(path.broadcast(size, neighbours), path.fan_in(size, neighbours)) - path.worst;
    const Duration needed = std::max(busy, path.worst / kSilentRoundsMost);
    if (neighbours > 0)
      derivation.at_least("round", options.round, std::max(2 * busy, path.worst / 4), needed,
                          needed == busy ? "sending and processing the tables of one round takes that long"
                                         : "an agent waits at most 100 rounds for a table");
  }

  void step(const View& view, const Input& input, Outbox& out) override {
    match(
        input, [&](const Start&) { begin(view, out); },
        [&](const Message& message) {
          if (const auto* table = message.body->as<BundleTable>()) on_table(view, message.from, *table, out);
          if (const auto* last = message.body->as<BundleFinal>()) on_final(view, message.from, *last, out);
          if (message.body->as<BundleQuery>()) on_query(message.from, out);
        },
        [&](const TimerFired& timer) { timer.key.name == kArrival ? work(out) : end_round(view, timer.key.name, out); },
        [&](const WorkFinished& work) {
          if (work.key.id == done_) leave(work.completed, out);
        },
        [&](const Restarted&) { agreed_ ? set_out(out) : restart(view, out); });
  }

 private:
  enum Timer : std::uint32_t { kRound, kArrival, kLinkFree };
  /// So long an agent waits for the first word of each neighbour, and tables may travel.
  static constexpr std::int64_t kSilentRoundsMost = 100;
  /// The longest interval between the tables of an agent that waits for a quorum, in rounds.
  static constexpr std::int64_t kWaitingRoundsMost = 64;
  /// Queries of a returning agent in the time that a table takes to arrive, if that is many rounds.
  static constexpr std::uint64_t kQueriesPerTable = 8;

  /// What each task is worth to this agent; nothing if it cannot do it.
  static std::vector<Millionths> scores(const Options& options, const Deployment& deployment) {
    const Stream draws = Stream(deployment.seed, "bundle costs").child(deployment.roster.random_key(deployment.self));
    const KnownCosts known = costs_of(options.costs, deployment.group.agents.rank(deployment.self));
    const std::uint64_t least = options.cost_least.millionths, most = options.cost_most.millionths;
    std::vector<Millionths> scores;
    for (std::uint32_t task = 0; task < options.tasks.count; task++) {
      const bool listed = task < options.tasks.list.size();
      const Factor value = listed ? options.tasks.list[task].value.value_or(options.value) : options.value;
      const std::optional<Millionths> cost =
          known.any() ? known.of(listed ? options.tasks.list[task].name : std::string(kUnnamedTask), task + 1)
                      : std::optional(static_cast<Millionths>(least + draw_below(draws.at(task), most - least)));
      scores.push_back(cost ? static_cast<Millionths>(value.millionths) - *cost : 0);
    }
    return scores;
  }

  static Journey journey(const Options& options, const Deployment& deployment) {
    const Stream draws(deployment.seed, "places");
    const auto drawn = [](const Stream& of) {
      return Place{static_cast<Millionths>(draw_below(of.at(0), kOne)),
                   static_cast<Millionths>(draw_below(of.at(1), kOne))};
    };
    Journey journey;
    const std::uint32_t own = deployment.group.agents.rank(deployment.self);
    std::optional<Place> known;
    if (own < options.members.size()) known = place_at(options.members[own].x, options.members[own].y);
    journey.home = known.value_or(drawn(draws.child(0).child(deployment.roster.random_key(deployment.self))));
    for (std::uint32_t task = 0; task < options.tasks.count; task++) {
      const bool listed = task < options.tasks.list.size();
      known = listed ? place_at(options.tasks.list[task].x, options.tasks.list[task].y) : std::nullopt;
      journey.places.push_back(known.value_or(drawn(draws.child(1).child(task))));
    }
    journey.crossing = options.crossing;
    journey.half_life = options.half_life;
    journey.shuttle = options.travel == Travel::shuttle;
    return journey;
  }

  void begin(const View& view, Outbox& out) {
    BundlesBegun event;
    event.worth = worth_;
    event.capacity = capacity_;
    event.diameter = diameter_;
    out.emit(std::move(event));
    notice_pause(view);
    next_round(view, out);
  }

  /// With `pace`, a round lasts at least until its table has left.
  void end_round(const View& view, std::uint32_t timer, Outbox& out) {
    if (timer == kRound) {
      notice_pause(view);
      overrun_ = options_.pace ? view.backlog() : Duration();
      round_ends_ = view.now + overrun_;
      if (overrun_ > Duration()) return out.set_timer({.name = kLinkFree}, overrun_);
    }
    next_round(view, out);
  }

  void next_round(const View& view, Outbox& out) {
    if (agreed_) return;
    if (awaits_tables(view.self)) {
      ask_neighbours(view.self, out);
      round_++;
      return start_round(view, options_.round, out);
    }
    catching_up_ = false;
    if (rejoined_ && round_ - joined_in_ >= kSilentRoundsMost) {
      finals_.accept_reports(heard_from_, beliefs_);
      give_up_lost(view.self);
    }
    build(view.self);
    if (beliefs_.bids != last_bids_ || beliefs_.winners != last_winners_) {
      changed_in_ = round_;
      changed_at_ = view.now;
      last_bids_ = beliefs_.bids;
      last_winners_ = beliefs_.winners;
    }
    beliefs_.heard[group_.rank(view.self)] = view.now;
    tell(view, out);
    if (rejoined_ && is_query_due()) ask_neighbours(view.self, out);
    if (quiet()) {
      if (has_quorum()) return agree(out);
      rejoined_ = true;
      waiting_rounds_ = std::clamp<std::int64_t>(2 * waiting_rounds_, 1, kWaitingRoundsMost);
    }
    round_++;
    start_round(view, options_.round * std::max<std::int64_t>(1, waiting_rounds_), out);
  }

  void start_round(const View& view, Duration length, Outbox& out) {
    round_ends_ = view.now + length;
    out.set_timer({.name = kRound}, length);
  }

  // Returning after an absence.

  /// Its table may be out of date: it must hear its neighbours again before it agrees.
  void reset_quiet(const View& view) {
    rejoined_ = true;
    waiting_rounds_ = 0;
    heard_from_.clear();
    changed_in_ = joined_in_ = round_;
    changed_at_ = returned_at_ = view.now;
  }
  /// An input long after the end of the round shows that the agent has not been running.
  void notice_pause(const View& view) {
    if (agreed_ || view.now <= round_ends_ + 2 * options_.round) return;
    round_ends_ = view.now;
    reset_quiet(view);
    withdraw_if_late(view);
  }
  void restart(const View& view, Outbox& out) {
    rejoin(view, out);
    withdraw_if_late(view);
  }
  /// If a new bid may reach another agent only after that agent has agreed, this agent must not outbid any other.
  /// It also withdraws its bids, because they may never have arrived. It repeats those whose tasks are still free.
  void withdraw_if_late(const View& view) {
    const std::int64_t spare_rounds = std::int64_t{quiet_max_} - diameter_ - 1;
    if (spare_rounds > 0 && view.now < kStartOfRun + options_.round * spare_rounds) return;
    late_ = catching_up_ = true;
    asked_by_.clear();
    for (const std::size_t task : bundle_) beliefs_.clear(task);
    bundle_.clear(), route_.clear();
  }
  /// After withdrawing, it neither bids nor sends its table until it knows which tasks are free. It does not wait
  /// for a neighbour that has asked the same question.
  bool awaits_tables(AgentId self) const {
    if (!catching_up_ || round_ - joined_in_ >= kSilentRoundsMost) return false;
    const std::vector<AgentId> all = neighbours(self);
    return std::any_of(all.begin(), all.end(),
                       [&](AgentId each) { return !heard_from_.contains(each) && !asked_by_.contains(each); });
  }
  void rejoin(const View& view, Outbox& out) {
    reset_quiet(view);
    out.cancel_timer({.name = kLinkFree});
    start_round(view, options_.round, out);
  }

  /// True if a majority has sent tables in the second half of the quiet period, or a neighbour has agreed.
  bool has_quorum() const {
    if (!options_.quorum || !finals_.empty()) return true;
    const Time since = changed_at_ + repeated(options_.round, quiet_max_ * rounds_of_a_table() / 2);
    const auto recent =
        std::count_if(beliefs_.heard.begin(), beliefs_.heard.end(), [&](Time at) { return at >= since; });
    return 2 * recent > std::int64_t{group_.count};
  }

  /// If a table takes many rounds to arrive, so does an answer, and a query in every round would only add to the delay.
  bool is_query_due() const {
    const std::uint64_t interval = std::max<std::uint64_t>(1, rounds_of_a_table() / kQueriesPerTable);
    return waiting_rounds_ > 0 || round_ % interval == 0;
  }

  void ask_neighbours(AgentId self, Outbox& out) {
    std::vector<AgentId> open;
    for (const AgentId neighbour : neighbours(self))
      if (finals_.has_agreed(neighbour))
        heard_from_.insert(neighbour);
      else
        open.push_back(neighbour);
    if (!open.empty()) out.multicast(std::move(open), share(BundleQuery()));
  }

  void on_query(AgentId from, Outbox& out) {
    if (agreed_) return send_final(from, out);
    if (catching_up_) asked_by_.insert(from);
  }

  void send_final(AgentId to, Outbox& out) const {
    BundleFinal last;
    last.winners = beliefs_.winners;
    out.send(to, share(std::move(last)));
  }

  /// After a partition, the minority's bids reach agents that have not agreed yet and do not know that this one has.
  void defend_bundle(AgentId self, AgentId from, const BundleTable& table, Outbox& out) const {
    const auto disputed = [&](std::size_t task) { return table.winners[task] != self; };
    if (options_.quorum && std::any_of(bundle_.begin(), bundle_.end(), disputed)) send_final(from, out);
  }

  void on_final(const View& view, AgentId from, const BundleFinal& last, Outbox& out) {
    if (agreed_ || !(rejoined_ || options_.quorum) || !group_.contains(from) || finals_.has_agreed(from) ||
        last.winners.size() != worth_.scores.size())
      return;
    finals_.add(view.self, from, last.winners, neighbours(view.self), beliefs_);
    give_up_lost(view.self);
    if (waiting_rounds_ > 0) rejoin(view, out);
  }

  /// Ascending.
  std::vector<AgentId> neighbours(AgentId self) const {
    const std::uint32_t own = group_.rank(self);
    std::set<AgentId> all{group_[(own + 1) % group_.count], group_[(own + group_.count - 1) % group_.count]};
    if (options_.neighbours == Neighbours::all)
      for (const AgentId agent : group_) all.insert(agent);
    all.erase(self);
    return {all.begin(), all.end()};
  }

  // Rounds.

  /// Whether nothing new has come for so long that nothing will.
  bool quiet() const {
    if (options_.quiet && !rejoined_) return round_ - changed_in_ >= quiet_max_;
    const std::uint32_t others = group_.count - 1;
    const bool heard_of_all =
        heard_from_.size() >= (options_.neighbours == Neighbours::ring ? std::min(2u, others) : others);
    return round_ - changed_in_ >= quiet_max_ * rounds_of_a_table() &&
           (heard_of_all || round_ - joined_in_ > kSilentRoundsMost);
  }
  /// Rounds that pass until a table is there.
  std::uint64_t rounds_of_a_table() const {
    return options_.quiet || slowest_ <= round_time()
               ? 1
               : static_cast<std::uint64_t>((slowest_ + round_time() - Duration(1)) / round_time());
  }
  Duration round_time() const { return options_.round + overrun_; }

  void tell(const View& view, Outbox& out) const {
    BundleTable table;
    table.bids = beliefs_.bids;
    table.winners = beliefs_.winners;
    table.heard = beliefs_.heard;
    if (options_.neighbours == Neighbours::all) return out.broadcast(group_, share(std::move(table)));
    if (group_.count > 1) out.multicast(neighbours(view.self), share(std::move(table)));
  }

  /// Phase 1: the tasks that add most first, as long as its bid is the best that it knows of.
  void build(AgentId self) {
    while (bundle_.size() < capacity_) {
      std::optional<std::size_t> best;
      BundleWorth::Insertion best_way;
      for (std::size_t task = 0; task < worth_.scores.size(); task++) {
        if (beliefs_.winners[task] == self || worth_.scores[task] <= 0) continue;
        if (late_ && beliefs_.winners[task] != kNobody) continue;
        const BundleWorth::Insertion way = worth_.best_insertion(route_, task);
        if (way.gain <= 0 || (best && way.gain <= best_way.gain)) continue;
        if (!outbids(bid_for(way.gain), self, beliefs_.bids[task], beliefs_.winners[task])) continue;
        best = task;
        best_way = way;
      }
      if (!best) return;
      beliefs_.bids[*best] = bid_for(best_way.gain);
      beliefs_.winners[*best] = self;
      bundle_.push_back(*best);
      route_.insert(route_.begin() + static_cast<std::ptrdiff_t>(best_way.at), *best);
    }
  }

  /// What the next task of the bundle adds; on a journey at most what was bid for the one before.
  Millionths bid_for(Millionths gain) const {
    return worth_.journey && !bundle_.empty() ? std::min(gain, beliefs_.bids[bundle_.back()]) : gain;
  }

  /// Phase 2.
  void on_table(const View& view, AgentId from, const BundleTable& table, Outbox& out) {
    if (!group_.contains(from) || from == view.self || table.bids.size() != worth_.scores.size() ||
        table.winners.size() != worth_.scores.size() || table.heard.size() != group_.count)
      return;
    if (agreed_) return defend_bundle(view.self, from, table, out);
    notice_pause(view);
    // A table that a later one has overtaken, such as a retransmission, has no news and does not measure the delay.
    const Time sent = table.heard[group_.rank(from)];
    if (sent < latest_tables_[group_.rank(from)]) return;
    latest_tables_[group_.rank(from)] = sent;
    // Nor does a table that has waited for this agent's return.
    if (sent >= returned_at_) {
      heard_from_.insert(from);
      slowest_ = std::max(slowest_, std::min(view.now - sent, round_time() * kSilentRoundsMost));
    }
    take_in(beliefs_, view.self, group_, from, table, view.now);
    finals_.apply(beliefs_);
    give_up_lost(view.self);
    if (waiting_rounds_ > 0 && (has_quorum() || beliefs_.winners != last_winners_)) rejoin(view, out);
  }

  /// From the first task of the bundle that is lost, for the worth of those after it may have hung on it.
  void give_up_lost(AgentId self) {
    const auto lost =
        std::find_if(bundle_.begin(), bundle_.end(), [&](std::size_t task) { return beliefs_.winners[task] != self; });
    for (auto after = lost; after != bundle_.end(); ++after)
      if (beliefs_.winners[*after] == self) beliefs_.clear(*after);
    bundle_.erase(lost, bundle_.end());
    std::erase_if(route_,
                  [&](std::size_t task) { return std::find(bundle_.begin(), bundle_.end(), task) == bundle_.end(); });
  }

  // The work.

  void agree(Outbox& out) {
    agreed_ = true;
    BundleAgreed event;
    const std::uint64_t each = rounds_of_a_table();
    event.rounds = (changed_in_ - 1 + each - 1) / each;  // news of a round is seen at the beginning of the next
    for (const std::size_t task : route_) event.tasks.push_back(task + 1);
    out.emit(std::move(event));
    for (const std::size_t task : route_) {
      TaskHeld held;
      held.task = task + 1;
      out.emit(std::move(held));
    }
    set_out(out);
  }

  /// Goes to the next task of the route.
  void set_out(Outbox& out) {
    if (done_ == route_.size()) return;
    if (!worth_.journey) return work(out);
    const std::vector<Duration> arrivals = worth_.arrivals(route_);
    out.set_timer({.name = kArrival, .id = done_}, arrivals[done_] - (done_ == 0 ? Duration{} : arrivals[done_ - 1]));
  }
  void work(Outbox& out) {
    if (operations_[route_[done_]] == 0) return leave(true, out);
    TaskBegun event;
    event.task = route_[done_] + 1;
    out.emit(std::move(event));
    out.compute({.id = done_}, operations_[route_[done_]]);
  }
  void leave(bool executed, Outbox& out) {
    TaskLeft left;
    left.task = route_[done_++] + 1;
    left.executed = executed;
    left.reason = executed ? "done" : "the computation failed";
    out.emit(std::move(left));
    set_out(out);
  }

  const Rules options_;
  const AgentRange group_;
  std::uint32_t capacity_;  ///< tasks that it takes
  const std::uint32_t diameter_;
  const std::uint32_t quiet_max_;
  std::vector<std::uint64_t> operations_;  ///< of each task
  BundleWorth worth_;
  BundleBeliefs beliefs_;
  BundleFinals finals_;
  std::vector<Time> latest_tables_;  ///< by rank: when the newest table from that agent was sent
  std::vector<std::size_t> bundle_;  ///< in the order in which it has bid
  TaskRoute route_;                  ///< the same tasks in the order in which it will do them
  std::vector<Millionths> last_bids_;
  std::vector<AgentId> last_winners_;
  std::set<AgentId> heard_from_;
  std::set<AgentId> asked_by_;  ///< since it withdrew its bids
  Duration slowest_{};          ///< that a table has travelled
  Duration overrun_{};          ///< by which the last round was extended until its table had left
  std::uint64_t round_ = 1;
  std::uint64_t changed_in_ = 0;
  Time changed_at_;
  Time round_ends_;
  bool rejoined_ = false;     ///< it has been down or cut off, so neighbours may have agreed without it
  bool late_ = false;         ///< it has returned too late to outbid other agents
  bool catching_up_ = false;  ///< it has withdrawn its bids and has not bid since
  std::uint64_t joined_in_ = 0;
  Time returned_at_;
  std::int64_t waiting_rounds_ = 0;  ///< between its tables while it waits for a quorum; otherwise 0
  bool agreed_ = false;
  std::size_t done_ = 0;  ///< tasks of the route that it has left
};

const bool registered = ProtocolCatalog::add<Cbba>({.name = "cbba",
                                                    .family = "auction",
                                                    .summary = "agents share out tasks without an auctioneer",
                                                    .uses_host = true,
                                                    .traits = {.reads = "nothing", .links = LinkAssumption::timely}});

}  // namespace
}  // namespace conclave

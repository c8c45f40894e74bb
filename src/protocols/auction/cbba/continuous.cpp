// Continuous CBBA: tasks arrive from workloads, finished tasks free capacity, and the tasks of a silent agent are
// allocated again. Held tasks are never bid for, so a new task does not disturb the plan.
//
//   open --- its winner has not changed for the quiet period ---> claimed
//   claimed --- every agent that is not suspected has sent a later stamp ---> held ---> finished
//   claimed or held --- the holder is silent, or gives it up ---> open, in the next attempt
//
// The quiet period is a guess, as in the static algorithm, but here it affects only the worth of the plan. Claims are
// Lamport's mutual exclusion ("Time, Clocks, and the Ordering of Events in a Distributed System", 1978): an agent that
// has a later stamp from everybody knows of every earlier claim. So a task has one holder whatever is lost or delayed,
// unless a running agent is suspected. An agent releases its tasks after half of `silence` if it was not running, or,
// with `quorum`, if it has not heard a majority or no majority has heard it. With `quorum`, a majority must also have
// seen a claim before it is held (witnesses.hpp).
//
// Boards are sent in every round while anything changes, at heartbeats while tasks are unfinished, and otherwise only
// as replies.
//
// With `travel`, a route begins where and when the agent expects to have finished the tasks that it holds or claims.
//
// Claims cost each allocation another round trip across the graph, and a crash delays all allocations until `silence`
// has passed. The alternatives are worse. A complete run of the static algorithm for each batch of tasks needs
// agreement on the batches. Resetting all bundles for each new task gives better plans, but takes tasks from agents
// that are on their way. The static agent remains, so that the paper's algorithm can still be measured under loss.

#include <algorithm>
#include <optional>
#include <vector>

#include "protocols/auction/cbba/agents.hpp"
#include "protocols/auction/cbba/graph.hpp"
#include "protocols/auction/cbba/open_tasks.hpp"
#include "protocols/auction/cbba/peers.hpp"
#include "protocols/auction/cbba/witnesses.hpp"
#include "protocols/auction/cbba/work.hpp"

namespace conclave {
namespace {

class ContinuousCbba final : public Protocol {
 public:
  ContinuousCbba(const CbbaOptions& options, const Deployment& deployment)
      : rules_(options),
        self_(deployment.self),
        group_(deployment.group.agents),
        graph_(options.neighbours, deployment),
        quiet_(options.quiet ? repeated(options.round, *options.quiet)
                             : repeated(options.round + options.board_delay(deployment), 2 * graph_.diameter() + 2)),
        tasks_(options, deployment),
        peers_(group_.count, group_.rank(self_), options.silence),
        work_(tasks_.source(), deployment.instance > 0),
        recovering_(deployment.instance > 0) {
    if (const std::optional<Journey>& journey = tasks_.builder().worth().journey) route_end_.place = journey->home;
    if (rules_.quorum) witnesses_.emplace(group_.count, group_.rank(self_));
  }

  void step(const View& view, const Input& input, Outbox& out) override {
    if (active_ && view.now - last_round_ > peers_.lease()) rejoin(view, "it was absent", out);

    match(
        input, [&](const Start&) { begin(view, out); },
        [&](const Request& request) {
          requests_.push_back(request.number);
          note_change(view, out);
        },
        [&](const Message& message) {
          if (const auto* board = message.body->as<BundleBoard>()) on_board(view, message.from, *board, out);
        },
        [&](const TimerFired& timer) {
          if (timer.key.name == CbbaTimer::kRound) {
            run_round(view, out);
          } else {
            work_.on_arrival(view, out);
          }
        },
        [&](const WorkFinished& work) { work_.on_finished(view, work, out); },
        [&](const Restarted&) {
          next_round_ = kNever;
          rejoin(view, "it was down", out);
        });

    note_ended_work(view, out);
    if (const std::uint64_t first = first_task(); first != current_task_) {
      current_task_ = first;
      current_since_ = view.now;
    }
  }

 private:
  /// Tasks may arrive so often that the bids are never quiet. Then a winner claims after this many quiet periods.
  static constexpr std::uint64_t kQuietPeriodsMax = 4;
  /// The number of boards that a suspected neighbour gets in each `silence`.
  static constexpr std::int64_t kProbesPerSilence = 4;

  struct OwnClaim {
    OpenBundleTasks::Won won;
    Time confirm_after;
  };
  struct RouteEnd {
    Place place;          ///< The agent sets out from here for a further task.
    Duration way_home{};  ///< A shuttle first needs this time to return home.
  };

  void begin(const View& view, Outbox& out) {
    for (const auto& [task, entry] : tasks_.entries()) work_.mark(view, task, false, out);

    const Duration within = repeated(rules_.silence, 3) + repeated(quiet_, 4 * kQuietPeriodsMax);
    out.emit(BundleStreamBegun{.reallocates = reallocates(), .quorum = rules_.quorum, .allocates_within = within});
    out.emit(BundlesBegun{.worth = {tasks_.builder().worth().scores, std::nullopt},
                          .capacity = tasks_.source().capacity(),
                          .diameter = graph_.diameter()});

    begun_ = bids_changed_ = view.now;
    last_round_ = view.now - rules_.round;
    note_change(view, out);
  }

  bool reallocates() const { return rules_.reallocate.value_or(true); }

  // Rounds.

  void run_round(const View& view, Outbox& out) {
    next_round_ = kNever;
    if (rules_.pace && view.backlog() > Duration()) return schedule(view, view.now + view.backlog(), out);

    last_round_ = view.now;
    if (active_) watch_peers(view, out);
    issue_requests(view, out);
    allocate(view, out);
    note_ended_work(view, out);

    active_ = !tasks_.entries().empty() || !requests_.empty() || recovering_;
    send_board(view, out);
    if (!active_) return;
    const bool settling = view.now - changed_ <= quiet_ || !tasks_.builder().bundle().empty();
    schedule(view, view.now + (settling ? rules_.round : std::max(rules_.round, rules_.heartbeat)), out);
  }

  void schedule(const View& view, Time at, Outbox& out) {
    if (at >= next_round_) return;
    next_round_ = at;
    out.set_timer({.name = CbbaTimer::kRound}, at - view.now);
  }
  void send_soon(const View& view, Outbox& out) { schedule(view, std::max(view.now, last_round_ + rules_.round), out); }
  void note_change(const View& view, Outbox& out) {
    changed_ = view.now;
    send_soon(view, out);

    if (std::exchange(active_, true)) return;
    peers_.restart_timeouts(view.now);
    if (has_quorum_) witnessed_at_ = view.now;
    last_round_ = std::max(last_round_, view.now - rules_.round);
  }

  void send_board(const View& view, Outbox& out) {
    const Time stamp = tasks_.tick(view.now);
    BundleBoard board = tasks_.board();
    if (witnesses_) {
      if (witnesses_->is_request_confirmed()) witnesses_->request(stamp);
      board.receipts = witnesses_->receipts();
    }

    board.awaits_reply = active_;
    const bool probe = view.now - last_probe_ >= rules_.silence / kProbesPerSilence;
    if (probe) last_probe_ = view.now;

    std::vector<AgentId> receivers = graph_.neighbours();
    std::erase_if(receivers, [&](AgentId each) {
      return (!probe && peers_.suspected(group_.rank(each))) || (rules_.pace && view.unsent_bytes(each) > 0);
    });
    if (!receivers.empty()) out.multicast(std::move(receivers), share(std::move(board)));
  }

  void on_board(const View& view, AgentId from, const BundleBoard& board, Outbox& out) {
    if (!group_.contains(from) || from == self_ || !tasks_.is_valid(board)) return;
    if (!active_ && board.awaits_reply) send_soon(view, out);

    bool changed = false;
    for (std::uint32_t rank = 0; rank < group_.count; rank++)
      if (board.heard[rank] > tasks_.heard()[rank]) changed |= peers_.on_news(rank, view.now);
    if (tasks_.merge(from, board, out)) {
      follow_claims(view, out);
      changed = true;
    }

    if (witnesses_) {
      const Time before = witnesses_->majority_stamp();
      witnesses_->note(group_.rank(from), board.heard[group_.rank(self_)]);
      witnesses_->merge(board.receipts);
      if (witnesses_->majority_stamp() > before) witnessed_at_ = view.now;
    }

    has_heard_ = true;
    if (changed || disagrees()) note_change(view, out);
  }

  /// True if a best bid has changed since the last round.
  bool disagrees() {
    const BundleBeliefs& beliefs = tasks_.builder().beliefs();
    return std::ranges::any_of(tasks_.entries(), [&](const auto& task) {
      const AgentId winner = beliefs.winners[task.second.position];
      return winner != task.second.winner && (winner == kNobody || !peers_.suspected(group_.rank(winner)));
    });
  }

  // Allocation.

  /// An agent that has lost its state first learns which of its earlier tasks are unfinished. Otherwise the others
  /// would take those for finished.
  void issue_requests(const View& view, Outbox& out) {
    const Duration running = view.now - begun_;
    const bool alone = graph_.degree() == 0 || (!rules_.quorum && running > rules_.silence);
    if (recovering_ && !alone && !(has_heard_ && running >= quiet_)) return;
    recovering_ = false;

    for (const std::uint64_t request : std::exchange(requests_, {})) {
      const std::uint64_t task = tasks_.numbering().task(group_.rank(self_), request);
      work_.mark(view, task, false, out);
      if (tasks_.entries().size() < kBundleTasksMax)
        tasks_.issue(request, out);
      else
        out.emit(BundleTaskRefused{.task = task});
    }
  }

  void allocate(const View& view, Outbox& out) {
    const bool may_bid = has_quorum_ && !recovering_;
    const std::size_t taken = work_.items().size() + claims_.size(), capacity = tasks_.source().capacity();
    plan_departure(view.now);
    if (tasks_.bid(may_bid ? capacity - std::min(capacity, taken) : 0, view.now)) changed_ = bids_changed_ = view.now;
    if (!may_bid) return;

    const Time since = view.now - (view.now - bids_changed_ >= quiet_ ? quiet_ : repeated(quiet_, kQuietPeriodsMax));
    const Time stamp = tasks_.tick(view.now);
    for (const OpenBundleTasks::Won& won : tasks_.claim(since, stamp)) {
      claims_.push_back({won, stamp});
      changed_ = view.now;
    }

    for (; !claims_.empty() && is_confirmed(claims_.front().confirm_after); claims_.erase(claims_.begin()))
      hold(view, claims_.front().won, out);
    work_.proceed(view, out);
  }

  bool is_confirmed(Time stamp) const {
    std::uint32_t confirmed = 0;
    for (std::uint32_t rank = 0; rank < group_.count; rank++) {
      if (group_[rank] == self_ || tasks_.heard()[rank] > stamp)
        confirmed++;
      else if (!peers_.suspected(rank))
        return false;
    }

    return !witnesses_ || (2 * confirmed > group_.count && witnesses_->majority_stamp() > stamp);
  }

  void hold(const View& view, const OpenBundleTasks::Won& won, Outbox& out) {
    BundleClaim claim = tasks_.entries().at(won.task).claim;
    claim.held = true;
    tasks_.set_claim(won.task, claim);
    changed_ = view.now;

    out.emit(BundleTaskWon{.task = won.task, .attempt = claim.attempt, .worth = won.worth});
    work_.add({won.task, tasks_.source().operations(won.task), travel_to(view.now, won.task)}, out);
  }

  /// Appends the task to the agent's route, and returns the travel to it. Returns nothing if the agent does not travel.
  std::optional<Duration> travel_to(Time now, std::uint64_t task) {
    if (!tasks_.builder().worth().journey) return std::nullopt;
    route_end_.way_home = way_home_left(now);
    return extend(route_end_, task);
  }

  /// Appends a task to a route, and returns the travel to it. Requires a journey.
  Duration extend(RouteEnd& end, std::uint64_t task) {
    const Journey& journey = *tasks_.builder().worth().journey;
    const Place place = tasks_.source().place(task);
    const Duration way = journey.between(end.place, place);
    if (!journey.shuttle) end.place = place;
    return way + std::exchange(end.way_home, journey.shuttle ? way : Duration());
  }

  Duration way_home_left(Time now) const {
    return std::max(Duration(), route_end_.way_home - (work_.items().empty() ? now - last_ended_ : Duration()));
  }

  std::uint64_t first_task() const { return work_.items().empty() ? 0 : work_.items().front().task; }

  /// The backlog is estimated only after a change of the tasks. If it shrank in every round, two busy agents with
  /// nearly equal bids would outbid each other until one of them is idle.
  void plan_departure(Time now) {
    if (!tasks_.builder().worth().journey || planned_revision_ == tasks_.revision()) return;
    planned_revision_ = tasks_.revision();

    Duration backlog{};
    const auto add = [&](Duration time) { backlog = std::min(backlog + std::max(time, Duration()), kLongestDuration); };
    for (const BundleWork::Item& item : work_.items())
      add(item.travel.value_or(Duration()) + tasks_.source().work(item.task) -
          (item.task == current_task_ ? now - current_since_ : Duration()));

    RouteEnd end{route_end_.place, way_home_left(now)};
    for (const OwnClaim& claim : claims_) add(extend(end, claim.won.task) + tasks_.source().work(claim.won.task));
    add(end.way_home);
    tasks_.builder().set_departure(end.place, backlog);
  }

  void note_ended_work(const View& view, Outbox& out) {
    for (const auto& [task, executed] : work_.take_ended()) {
      last_ended_ = view.now;
      if (executed) {
        tasks_.finish(task);
      } else {
        tasks_.reopen(task, out);
      }
      note_change(view, out);
    }
  }

  /// Makes the agent's own claims and work agree with the merged claims.
  void follow_claims(const View& view, Outbox& out) {
    const auto is_own = [&](std::uint64_t task, bool held) {
      const auto entry = tasks_.entries().find(task);
      return entry != tasks_.entries().end() && entry->second.claim.holder == self_ && entry->second.claim.held == held;
    };

    std::erase_if(claims_, [&](const OwnClaim& claim) { return !is_own(claim.won.task, false); });
    for (const BundleWork::Item& item : std::deque(work_.items()))
      if (!is_own(item.task, true)) work_.drop(view, item.task, "it was allocated again", out);
    work_.proceed(view, out);
    note_ended_work(view, out);

    // The others may know of claims that this agent made before it lost its state.
    for (const auto& [task, entry] : tasks_.entries()) {
      if (entry.claim.holder != self_) continue;
      const std::uint64_t number = task;
      if (entry.claim.held) {
        if (std::ranges::count(work_.items(), number, &BundleWork::Item::task) == 0) tasks_.reopen(number, out);
      } else if (std::ranges::none_of(claims_, [&](const OwnClaim& claim) { return claim.won.task == number; })) {
        claims_.push_back({{number, tasks_.source().score(number)}, tasks_.tick(view.now)});
      }
    }
  }

  // Failures.

  void watch_peers(const View& view, Outbox& out) {
    if (peers_.suspect_silent(view.now)) changed_ = view.now;

    const bool is_heard = group_.count == 1 || view.now - witnessed_at_ <= peers_.lease();
    if (rules_.quorum && (is_heard && peers_.hears_majority(view.now)) != has_quorum_) {
      has_quorum_ = !has_quorum_;
      if (has_quorum_) {
        rejoin(view, {}, out);
      } else {
        release(view, peers_.hears_majority(view.now) ? "no majority hears it" : "it hears no majority", out);
      }
    }

    for (std::uint32_t rank = 0; rank < group_.count; rank++)
      if (peers_.suspected(rank)) tasks_.forget_bids_of(group_[rank]);

    if (!has_quorum_ || !reallocates()) return;
    for (const auto& [task, entry] : tasks_.entries())
      if (entry.claim.holder != kNobody && peers_.suspected(group_.rank(entry.claim.holder))) {
        tasks_.reopen(task, out);
        changed_ = view.now;
      }
  }

  void release(const View& view, std::string_view reason, Outbox& out) {
    while (!work_.items().empty()) {
      const std::uint64_t task = work_.items().back().task;
      work_.drop(view, task, reason, out);
      tasks_.reopen(task, out);
    }
    tasks_.builder().withdraw();
  }

  /// The others may have suspected this agent, and its own suspicions may be due to its absence.
  void rejoin(const View& view, std::string_view reason, Outbox& out) {
    release(view, reason, out);
    peers_.trust_all(view.now);

    // Until the others have heard of its return, they would not wait for it before they hold a task.
    for (OwnClaim& claim : claims_) claim.confirm_after = tasks_.tick(view.now) + quiet_;
    tasks_.bid(0, view.now);

    if (has_quorum_) witnessed_at_ = view.now;
    last_round_ = bids_changed_ = view.now;
    note_change(view, out);
  }

  const CbbaRules rules_;
  const AgentId self_;
  const AgentRange group_;
  const BundleGraph graph_;
  const Duration quiet_;
  OpenBundleTasks tasks_;
  BundlePeers peers_;
  /// It is present only with `quorum`.
  std::optional<BundleWitnesses> witnesses_;
  /// When the agent last learnt that a majority has newer news of it.
  Time witnessed_at_;
  BundleWork work_;
  /// The claims that are not yet confirmed, in the order of the route.
  std::vector<OwnClaim> claims_;
  /// The requests whose tasks the next round issues.
  std::vector<std::uint64_t> requests_;
  /// True if the agent has lost its state and has not caught up.
  bool recovering_;
  bool has_heard_ = false;
  /// True while the agent runs rounds.
  bool active_ = false;
  bool has_quorum_ = true;
  Time begun_;
  Time last_round_;
  Time next_round_ = kNever;
  Time last_probe_;
  /// When a task, a claim or a bid last changed.
  Time changed_;
  /// When a best bid last changed.
  Time bids_changed_;
  /// When the agent's work on a task last ended.
  Time last_ended_;
  /// The end of the route through all tasks that the agent has held so far.
  RouteEnd route_end_;
  /// The first of the held tasks, as of the last step.
  std::uint64_t current_task_ = 0;
  Time current_since_;
  /// The revision of `tasks_` when the agent last planned its departure.
  std::uint64_t planned_revision_ = 0;
};

}  // namespace

std::unique_ptr<Protocol> make_continuous_cbba(const CbbaOptions& options, const Deployment& deployment) {
  return std::make_unique<ContinuousCbba>(options, deployment);
}

}  // namespace conclave

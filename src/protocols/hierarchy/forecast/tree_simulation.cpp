#include "protocols/hierarchy/forecast/tree_simulation.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "protocols/hierarchy/bundles/bundle_rules.hpp"
#include "protocols/hierarchy/forecast/forecast_parts.hpp"
#include "protocols/hierarchy/forecast/simulated_manager.hpp"
#include "protocols/hierarchy/forecast/simulated_network.hpp"
#include "protocols/hierarchy/heft.hpp"
#include "protocols/hierarchy/root/organisation.hpp"
#include "protocols/hierarchy/team/detail/branch_routes.hpp"
#include "protocols/hierarchy/team/detail/order_sender.hpp"

namespace conclave {

namespace {

/// Members are named by their index in the organisation, in which the root is 0.
class TreeSimulation {
 public:
  explicit TreeSimulation(const TreeProblem& problem)
      : problem_(problem),
        tasks_(problem.tasks),
        nodes_(problem.nodes),
        subordinates_(reports_of(nodes_)),
        bundled_handling_(problem.facts.limits.bundles ? problem.facts.limits.handling : Duration()),
        handling_(nodes_, problem.facts, problem.queue.has_deadline),
        network_(problem.network, problem.facts.bandwidth, problem.facts.limits.handling_per_mb),
        states_(tasks_.size()) {
    add_members();
    add_routes();
    add_tasks();
  }

  /// Returns the makespan, or nothing if a task fits no worker.
  std::optional<Duration> run() {
    for (std::uint32_t task = 0; task < tasks_.size(); task++)
      if (states_[task].missing == 0 && !states_[task].is_released) release(task);
    dispatch(0);
    network_.run();
    return settled_ == tasks_.size() ? std::optional(makespan_) : std::nullopt;
  }

 private:
  /// A task has gone from a manager to a subordinate or, without a worker in `choice`, to a peer.
  struct Hop {
    std::uint32_t from;
    Workforce::Choice choice;
  };
  struct TaskState {
    SimulatedOrder order;
    /// For a review, the task's details with the author.
    std::optional<TaskDetails> review;
    std::vector<std::uint32_t> successors;
    /// The planned successors to which the task's result travels directly, with their bytes.
    std::vector<std::pair<std::uint32_t, std::uint64_t>> planned_readers;
    /// True if a successor takes some of its result.
    bool has_reader = false;
    /// The next task of its planned worker.
    std::uint32_t follower = kNoTask;
    /// The results that the task waits for, and the task that it follows. At its worker, the inputs that it waits for.
    std::size_t missing = 0;
    bool is_released = false;
    /// The task's result takes these hops back.
    std::vector<Hop> hops;
    std::uint32_t worker = 0;
  };
  /// A result that a member has, or that is on its way there.
  struct Copy {
    bool has_arrived = false;
    std::vector<std::uint32_t> waiting_tasks;
  };
  struct Manager {
    SimulatedManager team;
    /// The copies of each result, keyed by the task that has made it and then by the subordinate.
    std::map<std::uint32_t, std::map<std::uint32_t, Copy>> copies;
    /// The orders that wait for the manager's link, with the bytes of their inputs.
    std::deque<std::pair<std::uint32_t, std::uint64_t>> unsent;
    std::uint64_t unsent_bytes = 0;
    std::uint64_t busy_bits_per_second = 0;
    bool seeks_loans = false;
    /// The number of tasks that the manager above has ordered, and whose results have not come back here.
    std::size_t ordered_tasks = 0;
    /// The results that wait for the end of the gap, and when the latest bundle has left or will leave.
    std::vector<std::pair<std::uint32_t, Hop>> held_results;
    std::optional<Time> last_bundle;
  };

  void add_members() {
    const PredictionFacts& facts = problem_.facts;
    std::vector<bool> has_managers(nodes_.size());
    for (std::uint32_t member = 0; member < nodes_.size(); member++) {
      const OrgNode& node = nodes_[member];
      const bool manages = subordinates_[member] > 0;
      // A manager verifies results, which are all of the root's messages and half of another manager's.
      const Duration verifying = facts.limits.verify / (member == 0 ? 1 : 2);
      const Duration leading = lead_delay(node.ability, facts.limits.lead_needs, facts.message);
      network_.add_member(node.holder, problem_.profiles.at(node.holder).machine,
                          handling_.input(subordinates_[member]), manages ? verifying + leading : Duration());
      if (member > 0 && manages) has_managers[node.parent] = true;
      if (node.skills != 0) add_worker(member);
    }

    for (auto& [member, manager] : managers_) {
      const bool has_teams = problem_.queue.at_team_leaders;
      manager.team.set_window(has_teams && has_managers[member] ? 0 : facts.limits.window);
      if (!has_teams || has_managers[member] || !facts.limits.rebalance) continue;
      leaders_.push_back(member);
      borrowers_.insert(member);
    }
  }

  /// Each manager knows the nodes of its own branch.
  void add_routes() {
    std::map<AgentId, std::uint32_t> members;
    for (const auto& [member, manager] : managers_) members[nodes_[member].holder] = member;
    for (std::deque<std::vector<OrgNode>> open{nodes_}; !open.empty(); open.pop_front()) {
      const auto known = members.find(open.front()[0].holder);
      if (known == members.end()) continue;
      BranchRoutes routes(problem_.facts.latency, network_.upload(known->second));
      routes.reset(problem_.network, open.front());
      routes_.emplace(known->second, std::move(routes));
      for (std::vector<OrgNode>& branch : branches(open.front())) open.push_back(std::move(branch));
    }
  }

  void add_worker(std::uint32_t member) {
    const OrgNode& node = nodes_[member];
    const auto backlog = problem_.queue.backlog.find(node.holder);
    const Time free = Time() + (backlog == problem_.queue.backlog.end() ? Duration() : backlog->second);
    workers_.add(node.holder, {member, node.skills, node.speed, node.paces}, free, node.cores, node.memory);
    for (std::uint32_t branch = member; branch != 0; branch = nodes_[branch].parent)
      managers_[nodes_[branch].parent].team.add_worker(branch, node, free);
  }

  void add_tasks() {
    const std::vector<Duration> urgencies =
        problem_.urgencies.empty() ? upward_ranks(tasks_, nodes_, problem_.facts) : problem_.urgencies;
    for (std::uint32_t task = 0; task < tasks_.size(); task++) {
      const JobTask& own = tasks_[task];
      states_[task].order = {
          task, urgencies[task], {own.flops, own.kind, true, &details_of(own)}, planned_worker(task)};
      states_[task].missing += own.after.size();

      for (std::size_t i = 0; i < own.after.size(); i++) {
        TaskState& before = states_[own.after[i]];
        const std::uint64_t bytes = bytes_taken(tasks_, task, i);
        before.successors.push_back(task);
        before.has_reader = before.has_reader || bytes > 0;
        if (is_direct(bytes) && planned_worker(task) != kNobody) before.planned_readers.emplace_back(task, bytes);
      }

      const std::vector<std::uint32_t>& follows = problem_.queue.follows;
      if (follows.empty() || follows[task] == kNoTask) continue;
      states_[follows[task]].follower = task;
      states_[task].missing++;
    }
  }

  AgentId planned_worker(std::uint32_t task) const { return problem_.plan.empty() ? kNobody : problem_.plan[task]; }
  bool is_direct(std::uint64_t bytes) const { return travels_directly(bytes, problem_.facts.direct_data); }
  /// The bytes of a result that come up to the root.
  std::uint64_t result_bytes(std::uint32_t task) const {
    return is_direct(tasks_[task].bytes) && states_[task].has_reader ? 0 : tasks_[task].bytes;
  }

  // The root.

  /// Gives a ready task to the team, and with it the ready tasks that follow it in the plan.
  void release(std::uint32_t task) {
    do {
      enqueue_at_root(task);
      task = states_[task].follower;
    } while (task != kNoTask && --states_[task].missing == 0);
  }

  void enqueue_at_root(std::uint32_t task) {
    TaskState& state = states_[task];
    state.is_released = true;

    const TaskDetails& details = details_of(tasks_[task]);
    if (details.origin == TaskOrigin::review && details.creator != kNoTask) {
      state.review.emplace(details).author = nodes_[states_[details.creator].worker].holder;
      state.order.work.details = &*state.review;
    } else if (details.origin != TaskOrigin::review && details.previous != kNoTask) {
      state.order.only = nodes_[states_[details.previous].worker].holder;
    }

    if (workers_.can(nodes_[0].holder, state.order.work)) return take_at_worker(0, task);
    SimulatedManager& team = managers_.at(0).team;
    state.order.work.by_role = team.can_assign(state.order.work);
    team.enqueue(state.order);
  }

  void settle(std::uint32_t task) {
    const std::vector<Duration>& tails = problem_.queue.tails;
    makespan_ = std::max(makespan_, network_.now() - Time() + (tails.empty() ? Duration() : tails[task]));
    settled_++;

    for (const auto& [reader, bytes] : states_[task].planned_readers)
      if (const AgentId worker = planned_worker(reader); workers_.has(worker))
        fetch(task, workers_.kind(worker).branch, bytes);
    for (const std::uint32_t later : states_[task].successors)
      if (--states_[later].missing == 0) release(later);
  }

  // Managers.

  void dispatch(std::uint32_t member) {
    const auto arrivals = [&](std::uint32_t task) { return expected_arrivals(member, task); };
    const auto give = [&](std::uint32_t task, const Workforce::Choice& choice) {
      states_[task].hops.push_back({member, choice});
      try_to_send(task);
    };
    managers_.at(member).team.dispatch(network_.now(), {arrivals, give});
    if (std::ranges::binary_search(leaders_, member)) exchange_work(member);
  }

  /// The bytes of the task's inputs that are neither in this branch nor on their way there.
  std::uint64_t lacking(const Manager& manager, std::uint32_t task, std::uint32_t branch, bool with_direct) const {
    std::uint64_t bytes = 0;
    for (std::size_t i = 0; i < tasks_[task].after.size(); i++) {
      const std::uint64_t input = bytes_taken(tasks_, task, i);
      if (input == 0 || (is_direct(input) && !with_direct)) continue;
      const auto copies = manager.copies.find(tasks_[task].after[i]);
      if (copies == manager.copies.end() || !copies->second.contains(branch)) bytes += input;
    }
    return bytes;
  }

  /// Estimates as OrderSender::arrival_time() does.
  SimulatedManager::Arrivals expected_arrivals(std::uint32_t member, std::uint32_t task) const {
    const Manager& manager = managers_.at(member);
    const BranchRoutes& routes = routes_.at(member);
    const auto traffic = [ahead = manager.unsent_bytes, result = result_bytes(task)](std::uint64_t input) {
      return BranchRoutes::Bytes{input > kBulkBytes ? ahead : 0, input, result};
    };

    const std::uint64_t all = lacking(manager, task, member, true);
    std::map<std::uint32_t, std::uint64_t> held;  // the bytes that each branch has
    for (std::size_t i = 0; all > kBulkBytes && i < tasks_[task].after.size(); i++)
      if (const auto copies = manager.copies.find(tasks_[task].after[i]); copies != manager.copies.end())
        for (const auto& [branch, copy] : copies->second)
          if (copy.has_arrived) held[branch] += bytes_taken(tasks_, task, i);

    SimulatedManager::Arrivals arrivals{{}, network_.now() + routes.least_delay(traffic(all))};
    for (const auto& [branch, bytes] : held) arrivals.near.push_back(branch);
    arrivals.in = [this, &routes, traffic, all, held = std::move(held)](std::uint32_t branch) {
      const auto own = held.find(branch);
      return network_.now() + routes.delay(nodes_[branch].holder, traffic(own == held.end() ? all : all - own->second));
    };
    arrivals.refill_period = [this, &routes](const Workforce::Choice& choice, std::uint32_t window) {
      return routes.refill_period(nodes_[choice.branch].holder, choice.takes, window);
    };
    return arrivals;
  }

  bool has_free_link(std::uint32_t member) const {
    return managers_.at(member).busy_bits_per_second < network_.upload(member).bits_per_second;
  }

  /// An order waits for an input that travels with another order, and large data wait for the link.
  void try_to_send(std::uint32_t task) {
    const Hop& hop = states_[task].hops.back();
    Manager& manager = managers_.at(hop.from);
    for (std::size_t i = 0; i < tasks_[task].after.size(); i++) {
      if (bytes_taken(tasks_, task, i) == 0) continue;
      std::map<std::uint32_t, Copy>& copies = manager.copies[tasks_[task].after[i]];
      if (const auto copy = copies.find(hop.choice.branch); copy != copies.end() && !copy->second.has_arrived)
        return copy->second.waiting_tasks.push_back(task);
    }

    const std::uint64_t bytes = lacking(manager, task, hop.choice.branch, false);
    if (bytes <= kBulkBytes || has_free_link(hop.from)) return send_order(hop.from, hop.choice.branch, task, bytes);
    manager.unsent.emplace_back(task, bytes);
    manager.unsent_bytes += bytes;
  }

  /// Sends an order or a result, which is part of a bundle between two managers.
  void send_entry(std::uint32_t from, std::uint32_t to, std::uint64_t bytes, SimulatedNetwork::Action handle) {
    if (!is_bundled(from, to, bytes)) return network_.send(from, to, bytes, std::move(handle));
    network_.send_bundled(from, to, bytes, std::move(handle));
  }

  bool is_bundled(std::uint32_t from, std::uint32_t to, std::uint64_t bytes) const {
    return bundled_handling_ > Duration() && subordinates_[from] > 0 && subordinates_[to] > 0 &&
           (bytes <= kBulkBytes || is_mergeable(bytes, network_.upload(from), bundled_handling_));
  }

  /// Returns when a result leaves that this manager has now, as in BranchBundler. The result that ends the branch's
  /// last task does not wait.
  Time departure_of_result(std::uint32_t member) {
    Manager& manager = managers_.at(member);
    const Time now = network_.now();
    if (manager.ordered_tasks == 0) return now;
    if (manager.last_bundle && *manager.last_bundle >= now) return *manager.last_bundle;

    const Duration gap = bundle_gap(subordinates_[nodes_[member].parent], bundled_handling_);
    manager.last_bundle = manager.last_bundle ? std::max(now, *manager.last_bundle + gap) : now;
    return *manager.last_bundle;
  }

  void send_order(std::uint32_t from, std::uint32_t to, std::uint32_t task, std::uint64_t bytes) {
    Manager& manager = managers_.at(from);
    std::vector<Copy*> carried;
    for (std::size_t i = 0; i < tasks_[task].after.size(); i++) {
      if (bytes_taken(tasks_, task, i) == 0) continue;
      const auto [copy, is_new] = manager.copies[tasks_[task].after[i]].try_emplace(to, Copy{bytes <= kBulkBytes, {}});
      if (is_new) carried.push_back(&copy->second);
    }

    if (const auto below = managers_.find(to); below != managers_.end()) below->second.ordered_tasks++;
    if (bytes <= kBulkBytes) return send_entry(from, to, bytes, [this, to, task] { take_order(to, task); });
    const Bandwidth rate = std::min(network_.upload(from), network_.upload(to));
    const std::uint64_t share = link_share_of_transfer(bytes, rate, problem_.facts.latency, bundled_handling_);
    manager.busy_bits_per_second += share;
    send_entry(from, to, bytes, [this, from, to, task, share, carried] {
      end_order_transfer(from, share, carried);
      take_order(to, task);
    });
  }

  void end_order_transfer(std::uint32_t member, std::uint64_t share, const std::vector<Copy*>& carried) {
    Manager& manager = managers_.at(member);
    manager.busy_bits_per_second -= share;
    for (Copy* copy : carried) copy->has_arrived = true;
    for (Copy* copy : carried)
      for (const std::uint32_t task : std::exchange(copy->waiting_tasks, {})) try_to_send(task);

    while (!manager.unsent.empty() && has_free_link(member)) {
      const auto [task, bytes] = manager.unsent.front();
      manager.unsent.pop_front();
      manager.unsent_bytes -= bytes;
      try_to_send(task);
    }
  }

  void take_order(std::uint32_t member, std::uint32_t task) {
    if (!managers_.contains(member)) return take_at_worker(member, task);
    managers_.at(member).team.enqueue(states_[task].order);
    dispatch(member);
  }

  /// Passes a result to the member from which the task has come.
  void report(std::uint32_t member, std::uint32_t task) {
    TaskState& state = states_[task];
    if (state.hops.empty()) return settle(task);
    const Hop hop = state.hops.back();
    state.hops.pop_back();
    const bool goes_up = hop.choice.worker != kNobody;
    if (!goes_up || !managers_.contains(member)) return send_result(member, task, hop);

    Manager& manager = managers_.at(member);
    manager.ordered_tasks--;
    if (!is_bundled(member, hop.from, result_bytes(task))) return send_result(member, task, hop);
    manager.held_results.emplace_back(task, hop);
    network_.at(departure_of_result(member), [this, member] {
      for (const auto& [held, its_hop] : std::exchange(managers_.at(member).held_results, {}))
        send_result(member, held, its_hop);
    });
  }

  void send_result(std::uint32_t member, std::uint32_t task, const Hop& hop) {
    send_entry(member, hop.from, result_bytes(task), [this, member, task, hop] {
      Manager& manager = managers_.at(hop.from);
      if (hop.choice.worker != kNobody) {
        manager.team.note_result(network_.now(), states_[task].order, hop.choice);
        if (states_[task].has_reader) manager.copies[task][member].has_arrived = true;
      }
      report(hop.from, task);
      dispatch(hop.from);
    });
  }

  // Team leaders.

  /// This leader's queue or its idle cores have changed.
  void exchange_work(std::uint32_t leader) {
    const Manager& own = managers_.at(leader);
    lenders_.erase(leader);
    borrowers_.erase(leader);

    for (auto peer = lenders_.begin(); peer != lenders_.end() && own.team.idle_cores() > 0 && !own.seeks_loans; ++peer)
      ask_for_loans(leader, *peer);
    if (own.team.waiting() > 0) {
      for (const std::uint32_t peer : borrowers_) ask_for_loans(peer, leader);
      lenders_.insert(leader);
    }
    if (own.team.idle_cores() > 0) borrowers_.insert(leader);
  }

  /// A leader's peers are the leaders below its own manager, as in HierarchyMember::send_charter().
  void ask_for_loans(std::uint32_t borrower, std::uint32_t lender) {
    if (nodes_[borrower].parent != nodes_[lender].parent) return;

    Manager& manager = managers_.at(borrower);
    if (manager.seeks_loans || manager.team.idle_cores() <= 0 || !managers_.at(lender).team.can_lend_to(manager.team))
      return;
    manager.seeks_loans = true;
    network_.send(borrower, lender, 0, [this, borrower, lender] { lend(lender, borrower); });
  }

  /// The borrower asks again once the first loan or the refusal has arrived.
  void lend(std::uint32_t lender, std::uint32_t borrower) {
    const std::vector<std::uint32_t> loans = managers_.at(lender).team.lend_to(managers_.at(borrower).team);
    if (loans.empty())
      return network_.send(lender, borrower, 0, [this, borrower] {
        managers_.at(borrower).seeks_loans = false;
        exchange_work(borrower);
      });

    for (const std::uint32_t task : loans) {
      states_[task].hops.push_back({lender, {}});
      states_[task].order.loans++;
      send_entry(lender, borrower, lacking(managers_.at(lender), task, borrower, false), [this, borrower, task] {
        managers_.at(borrower).seeks_loans = false;
        take_order(borrower, task);
      });
    }
  }

  // Workers.

  /// With direct data, the worker first asks the root for the large inputs that it lacks.
  void take_at_worker(std::uint32_t worker, std::uint32_t task) {
    TaskState& state = states_[task];
    state.worker = worker;
    for (std::size_t i = 0; i < tasks_[task].after.size(); i++) {
      const std::uint32_t input = tasks_[task].after[i];
      const std::uint64_t bytes = bytes_taken(tasks_, task, i);
      if (!is_direct(bytes) || states_[input].worker == worker) continue;
      Copy& copy = direct_copies_[{input, worker}];
      if (copy.has_arrived) continue;
      copy.waiting_tasks.push_back(task);
      state.missing++;
      locate(worker, [this, input, worker, bytes] { fetch(input, worker, bytes); });
    }
    if (state.missing == 0) execute(task);
  }

  /// With bundles, a worker's request for inputs goes up the tree like a result, and waits half a gap at each manager.
  void locate(std::uint32_t member, const SimulatedNetwork::Action& at_root) {
    const std::uint32_t manager = bundled_handling_ > Duration() ? nodes_[member].parent : 0;
    if (manager == 0) return send_entry(member, 0, 0, at_root);
    const Duration hold = bundle_gap(subordinates_[nodes_[manager].parent], bundled_handling_) / 2;
    send_entry(member, manager, 0, [this, manager, hold, at_root] {
      network_.at(network_.now() + hold, [this, manager, at_root] { locate(manager, at_root); });
    });
  }

  /// The root has a result sent from its maker to a worker, unless it has done so before.
  void fetch(std::uint32_t input, std::uint32_t worker, std::uint64_t bytes) {
    const std::uint32_t maker = states_[input].worker;
    if (maker == worker || !fetched_.emplace(input, worker).second) return;

    const auto receive = [this, input, worker] {
      Copy& copy = direct_copies_[{input, worker}];
      copy.has_arrived = true;
      for (const std::uint32_t task : std::exchange(copy.waiting_tasks, {}))
        if (--states_[task].missing == 0) execute(task);
    };
    network_.send(0, maker, 0, [this, maker, worker, bytes, receive] { network_.send(maker, worker, bytes, receive); });
  }

  void execute(std::uint32_t task) {
    const std::uint32_t worker = states_[task].worker;
    const AgentId agent = nodes_[worker].holder;
    const Workforce::Choice choice = workers_.of(agent, states_[task].order.work, network_.now());
    const Time done =
        std::min(kFarFuture, choice.done + handling_.pause(choice.takes, nodes_[worker].cores, worker != 0));
    workers_.book(agent, done, choice.slots, choice.memory);

    network_.at(done, [this, worker, task] {
      report(worker, task);
      if (worker == 0) dispatch(0);
    });
  }

  const TreeProblem& problem_;
  const std::vector<JobTask>& tasks_;
  const std::vector<OrgNode>& nodes_;
  /// The number of each member's subordinates.
  const std::vector<std::uint32_t> subordinates_;
  const Duration bundled_handling_;
  const HandlingCosts handling_;
  SimulatedNetwork network_;
  std::vector<TaskState> states_;
  std::map<std::uint32_t, Manager> managers_;
  std::map<std::uint32_t, BranchRoutes> routes_;
  /// The managers that exchange work, in ascending order.
  std::vector<std::uint32_t> leaders_;
  /// The leaders that had waiting tasks, and those that had idle cores, when they last exchanged work.
  std::set<std::uint32_t> lenders_, borrowers_;
  /// When the workers are really free. A worker's `branch` is its own index.
  Workforce workers_;
  /// The results that travel directly, by the task that has made them and the worker that needs them.
  std::map<std::pair<std::uint32_t, std::uint32_t>, Copy> direct_copies_;
  /// The direct results that the root has requested from their makers.
  std::set<std::pair<std::uint32_t, std::uint32_t>> fetched_;
  std::size_t settled_ = 0;
  Duration makespan_{};
};

}  // namespace

std::optional<Duration> simulate_tree(const TreeProblem& problem) {
  const auto works = [](const OrgNode& node) { return node.skills != 0; };
  if (std::none_of(problem.nodes.begin() + 1, problem.nodes.end(), works)) return std::nullopt;
  return TreeSimulation(problem).run();
}

}  // namespace conclave

#include "protocols/auction/cbba/open_tasks.hpp"

#include <algorithm>
#include <functional>
#include <limits>
#include <tuple>

namespace conclave {

namespace {

bool overrides(const BundleClaim& a, const BundleClaim& b) {
  const auto order = [](const BundleClaim& claim) {
    return std::tuple(claim.attempt, claim.holder != kNobody, claim.held, -nanoseconds(claim.stamp),
                      -std::int64_t{index(claim.holder)});
  };
  return order(a) > order(b);
}

}  // namespace

OpenBundleTasks::OpenBundleTasks(const CbbaOptions& options, const Deployment& deployment)
    : self_(deployment.self),
      group_(deployment.group.agents),
      source_(options, deployment),
      numbering_{options.tasks.count, group_.count},
      builder_(self_, source_.worth(), group_.count),
      issued_(group_.count) {
  for (std::uint64_t task = 1; task <= numbering_.initial; task++) {
    entries_[task].position = tasks_.size();
    tasks_.push_back(task);
  }
}

void OpenBundleTasks::issue(std::uint64_t request, Outbox& out) {
  const std::uint32_t own = group_.rank(self_);
  issued_[own] = std::max(issued_[own], request);
  add(numbering_.task(own, request), out);
}

void OpenBundleTasks::add(std::uint64_t task, Outbox& out) {
  if (entries_.contains(task)) return;

  if (free_.empty()) {
    free_.push_back(tasks_.size());
    tasks_.emplace_back();
  }
  entries_[task].position = free_.back();
  tasks_[free_.back()] = task;
  free_.pop_back();

  set_claim(task, {});
  out.emit(BundleTaskValued{.task = task, .score = source_.score(task)});
}

void OpenBundleTasks::finish(std::uint64_t task) {
  free_.push_back(entries_.extract(task).mapped().position);
  revision_++;
  builder_.replace(free_.back(), 0, {}, {});
  builder_.give_up_lost();
}

void OpenBundleTasks::set_claim(std::uint64_t task, const BundleClaim& claim) {
  Entry& entry = entries_.at(task);
  entry = {.position = entry.position, .claim = claim};
  revision_++;
  builder_.replace(entry.position, claim.holder == kNobody ? source_.score(task) : 0, source_.place(task),
                   source_.work(task));
  builder_.give_up_lost();
}

void OpenBundleTasks::reopen(std::uint64_t task, Outbox& out) {
  const BundleClaim old = entries_.at(task).claim;
  out.emit(BundleTaskReopened{.task = task, .holder = old.holder});
  set_claim(task, {.attempt = old.attempt + 1});
}

void OpenBundleTasks::forget_bids_of(AgentId agent) {
  BundleBeliefs& beliefs = builder_.beliefs();
  for (std::size_t position = 0; position < beliefs.winners.size(); position++)
    if (beliefs.winners[position] == agent) beliefs.clear(position);
}

bool OpenBundleTasks::bid(std::size_t room, Time now) {
  builder_.build({.capacity = room});

  const BundleBeliefs& beliefs = builder_.beliefs();
  bool changed = false;
  for (auto& [task, entry] : entries_) {
    if (entry.winner != beliefs.winners[entry.position]) entry.winner_since = now;
    changed |= std::exchange(entry.winner, beliefs.winners[entry.position]) != beliefs.winners[entry.position];
    changed |= std::exchange(entry.bid, beliefs.bids[entry.position]) != beliefs.bids[entry.position];
  }
  return changed;
}

std::vector<OpenBundleTasks::Won> OpenBundleTasks::claim(Time since, Time stamp) {
  const std::vector<std::size_t>& bundle = builder_.bundle();
  const auto recent = [&](std::size_t position) { return entries_.at(tasks_[position]).winner_since > since; };
  const TaskRoute route =
      builder_.take(static_cast<std::size_t>(std::ranges::find_if(bundle, recent) - bundle.begin()));

  const std::vector<Millionths> worths = builder_.worth().each_of(route);
  std::vector<Won> won;
  for (std::size_t i = 0; i < route.size(); i++) {
    const std::uint64_t task = tasks_[route[i]];
    won.push_back({task, worths[i]});
    set_claim(task, {.attempt = entries_.at(task).claim.attempt, .holder = self_, .stamp = stamp});
  }
  return won;
}

Time OpenBundleTasks::tick(Time now) {
  std::vector<Time>& heard = builder_.beliefs().heard;
  return heard[group_.rank(self_)] = std::max(now, std::ranges::max(heard) + Duration(1));
}

BundleBoard OpenBundleTasks::board() const {
  const BundleBeliefs& beliefs = builder_.beliefs();
  BundleBoard board;
  for (const auto& [task, entry] : entries_) {
    board.tasks.push_back(task);
    board.bids.push_back(beliefs.bids[entry.position]);
    board.winners.push_back(beliefs.winners[entry.position]);
    board.claims.push_back(entry.claim);
  }

  board.heard = beliefs.heard;
  board.issued = issued_;
  return board;
}

bool OpenBundleTasks::is_valid(const BundleBoard& board) const {
  const std::size_t size = board.tasks.size();
  if (board.bids.size() != size || board.winners.size() != size || board.claims.size() != size ||
      board.heard.size() != group_.count || board.issued.size() != group_.count)
    return false;

  const auto is_stamp = [](Time stamp) { return stamp >= Time() && stamp < kFarFuture; };
  const auto is_agent = [&](AgentId agent) { return agent == kNobody || group_.contains(agent); };
  const auto is_claim = [&](const BundleClaim& claim) {
    return is_agent(claim.holder) && is_stamp(claim.stamp) && claim.attempt < std::numeric_limits<std::int32_t>::max();
  };
  const auto is_task = [&](std::uint64_t task) { return task > 0 && was_issued(task, board.issued); };
  return std::ranges::adjacent_find(board.tasks, std::greater_equal()) == board.tasks.end() &&
         std::ranges::all_of(board.tasks, is_task) && std::ranges::all_of(board.winners, is_agent) &&
         std::ranges::all_of(board.claims, is_claim) && std::ranges::all_of(board.heard, is_stamp);
}

bool OpenBundleTasks::was_issued(std::uint64_t task, const std::vector<std::uint64_t>& issued) const {
  return task <= numbering_.initial || numbering_.request(task) <= issued[numbering_.rank(task)];
}

bool OpenBundleTasks::merge(AgentId from, const BundleBoard& board, Outbox& out) {
  // A later board of the sender has reached this agent already, directly or through others.
  if (board.heard[group_.rank(from)] < heard()[group_.rank(from)]) return false;
  const bool changed = merge_tasks(board, out);
  merge_bids(from, board);
  return changed;
}

bool OpenBundleTasks::merge_tasks(const BundleBoard& board, Outbox& out) {
  // The sender has finished each task that it knew of and no longer lists.
  std::vector<std::uint64_t> finished;
  for (const auto& [task, entry] : entries_)
    if (was_issued(task, board.issued) && !std::ranges::binary_search(board.tasks, task)) finished.push_back(task);
  for (const std::uint64_t task : finished) finish(task);
  bool changed = !finished.empty();

  for (std::size_t i = 0; i < board.tasks.size(); i++) {
    const std::uint64_t task = board.tasks[i];
    if (!was_issued(task, issued_)) {
      add(task, out);
      changed = true;
    }
    if (const auto own = entries_.find(task); own != entries_.end() && overrides(board.claims[i], own->second.claim)) {
      set_claim(task, board.claims[i]);
      changed = true;
    }
  }

  for (std::size_t rank = 0; rank < issued_.size(); rank++) issued_[rank] = std::max(issued_[rank], board.issued[rank]);
  return changed;
}

/// The sender counts as agreeing about the tasks that it does not have open for bids in the same attempt.
void OpenBundleTasks::merge_bids(AgentId from, const BundleBoard& board) {
  BundleBeliefs& beliefs = builder_.beliefs();
  BundleTable table;
  table.bids = beliefs.bids;
  table.winners = beliefs.winners;
  table.heard = board.heard;

  for (std::size_t i = 0; i < board.tasks.size(); i++) {
    const auto own = entries_.find(board.tasks[i]);
    if (own == entries_.end() || own->second.claim.holder != kNobody ||
        own->second.claim.attempt != board.claims[i].attempt)
      continue;
    table.bids[own->second.position] = board.bids[i];
    table.winners[own->second.position] = board.winners[i];
  }

  take_in(beliefs, self_, group_, from, table, board.heard[group_.rank(from)]);
  builder_.give_up_lost();
}

}  // namespace conclave

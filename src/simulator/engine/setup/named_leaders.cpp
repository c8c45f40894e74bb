#include "simulator/engine/setup/named_leaders.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <new>
#include <optional>
#include <span>
#include <stdexcept>
#include <system_error>
#include <vector>

#include "core/units.hpp"
#include "simulator/engine/setup/leader_following.hpp"
#include "simulator/engine/setup/leader_guesses.hpp"
#include "simulator/scenario/faults/link_leaders.hpp"

namespace conclave {

namespace {

/// The child's agents must not print what they will print again in the run itself, nor outlive their parent.
void detach_leader_trial(pid_t parent) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) ::_exit(EXIT_FAILURE);

  const int nowhere = ::open("/dev/null", O_WRONLY | O_CLOEXEC);
  ::dup2(nowhere, STDOUT_FILENO);
  ::dup2(nowhere, STDERR_FILENO);
}

/// The leaders that the link faults of a scenario want, and what is known of them.
struct LeaderSearch {
  const Scenario& scenario;
  const std::vector<WantedLeaders> wanted = wanted_leaders(scenario);
  LeaderGuesses guesses{wanted.size()};

  /// The times whose leaders the next trial reports.
  std::span<const WantedLeaders> next_times() const {
    return std::span(wanted).first(guesses.reach()).subspan(guesses.known());
  }

  /// Requires a fault with an unnamed leader.
  std::size_t position_of(const LinkFault& fault) const {
    const auto time = std::ranges::lower_bound(wanted, fault.from, {}, &WantedLeaders::at);
    return static_cast<std::size_t>(time - wanted.begin());
  }

  /// Names the fault's known or guessed leaders, and returns them.
  std::vector<AgentId> name_leaders(LinkFault& fault) const {
    std::vector<AgentId> leaders;
    for (const AgentRange group : groups_with_unnamed_leader(fault)) {
      const std::size_t time = position_of(fault);
      const std::vector<AgentRange>& groups = wanted.at(time).groups;
      const auto position = static_cast<std::size_t>(std::ranges::find(groups, group) - groups.begin());
      name_leader(fault, group, leaders.emplace_back(guesses.leaders().at(time).at(position)));
    }
    return leaders;
  }
};

/// Lets a run observe the leaders of a fault that already has guessed agents in their place.
void keep_leaders_wanted(const LinkFault& written, LinkFault& named) {
  for (std::size_t i = 0; i < written.directions.size(); i++) {
    const LinkDirection& direction = written.directions[i];
    named.directions[i].senders.leaders_of = direction.senders.leaders_of;
    for (std::size_t side = 0; side < direction.receivers.size(); side++)
      named.directions[i].receivers[side].leaders_of = direction.receivers[side].leaders_of;
  }
}

/// The scenario of the next trial. It borrows `leaders`.
Scenario scenario_of_trial(const LeaderSearch& search, const TrialLeaders& leaders) {
  Scenario tried = search.scenario;
  for (std::size_t i = 0; i < tried.link_faults.size(); i++) {
    LinkFault& fault = tried.link_faults[i];
    if (groups_with_unnamed_leader(fault).empty()) continue;

    const std::size_t time = search.position_of(fault);
    if (time < search.guesses.leaders().size()) {
      search.name_leaders(fault);
      if (time >= search.guesses.known()) keep_leaders_wanted(search.scenario.link_faults[i], fault);
    } else if (time + 1 < search.guesses.reach()) {
      follow_leaders(fault, tried, leaders);
    }
  }
  return tried;
}

/// Writes the leader of each group that is wanted at the next times to the pipe.
[[noreturn]] void run_leader_trial(const LeaderSearch& search, const LeaderTrial& trial, int out) {
  const auto answer = [&](const auto& leader_at) {
    for (const WantedLeaders& wanted : search.next_times()) {
      for (const AgentRange group : wanted.groups) {
        const AgentId leader = leader_at(group, wanted.at);
        if (::write(out, &leader, sizeof leader) < 0) ::_exit(EXIT_FAILURE);
      }
    }
  };

  try {
    TrialLeaders leaders;
    trial(scenario_of_trial(search, leaders), search.next_times().back().at,
          [&leaders](const Simulation& simulation, const Placement& placement) {
            leaders = {placement, simulation.agents.leader_histories};
          });
    answer([&leaders](AgentRange group, Time at) { return leaders.leader_at(group, at); });
  } catch (const std::bad_alloc&) {
    ::_exit(EXIT_FAILURE);
  } catch (const std::exception&) {
    if (search.guesses.is_speculative()) ::_exit(EXIT_FAILURE);
    // The run itself will meet the same error, and report it properly.
    answer([](AgentRange, Time) { return kNobody; });
  } catch (...) {
    ::_exit(EXIT_FAILURE);
  }
  ::_exit(EXIT_SUCCESS);
}

/// Returns nothing if the pipe is closed early.
std::optional<LeaderGuesses::Leaders> read_trial_leaders(int in, std::span<const WantedLeaders> times) {
  LeaderGuesses::Leaders found;
  for (const WantedLeaders& wanted : times) {
    std::vector<AgentId>& leaders = found.emplace_back();
    while (leaders.size() < wanted.groups.size()) {
      AgentId leader = kNobody;
      const ssize_t got = ::read(in, &leader, sizeof leader);
      if (got < 0 && errno == EINTR) continue;
      if (got <= 0) return std::nullopt;
      leaders.push_back(leader);
    }
  }
  return found;
}

/// Returns nothing if the trial has failed.
std::optional<LeaderGuesses::Leaders> leaders_in_trial(const LeaderSearch& search, const LeaderTrial& trial) {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0)
    throw std::system_error(errno, std::generic_category(), "cannot make a pipe to find the leader");

  const pid_t parent = ::getpid(), child = ::fork();
  const int fork_error = errno;
  if (child == 0) {
    detach_leader_trial(parent);
    run_leader_trial(search, trial, ends[1]);
  }

  ::close(ends[1]);
  std::optional<LeaderGuesses::Leaders> leaders = read_trial_leaders(ends[0], search.next_times());
  ::close(ends[0]);
  if (child < 0)
    throw std::system_error(fork_error, std::generic_category(), "cannot start a process to find the leader");

  while (::waitpid(child, nullptr, 0) < 0 && errno == EINTR) continue;
  return leaders;
}

void find_all_leaders(LeaderSearch& search, const LeaderTrial& trial) {
  while (!search.guesses.is_done()) {
    if (const std::optional<LeaderGuesses::Leaders> found = leaders_in_trial(search, trial)) {
      search.guesses.note_trial(*found);
    } else if (search.guesses.is_speculative()) {
      search.guesses.note_failure();
    } else {
      throw std::runtime_error(
          fmt::format("the trial run that finds the leader at {} has crashed; name an agent by its number to see why",
                      rounded(search.next_times().front().at - kStartOfRun)));
    }
  }
}

}  // namespace

std::unique_ptr<const NamedLeaders> name_link_leaders(const Scenario& scenario, const LeaderTrial& trial) {
  LeaderSearch search{scenario};
  if (search.wanted.empty()) return nullptr;
  find_all_leaders(search, trial);

  // The leaders of one entry are listed in the order of their times.
  auto named = std::make_unique<NamedLeaders>(NamedLeaders{scenario, {}});
  std::multimap<Time, LinkFault*> by_time;
  for (LinkFault& fault : named->scenario.link_faults) by_time.emplace(fault.from, &fault);
  for (const auto& [time, fault] : by_time) {
    const LinkFault written = *fault;
    const std::vector<AgentId> leaders = search.name_leaders(*fault);
    for (const AgentId leader : leaders)
      if (leader != kNobody) named->agents.emplace(fault->entry, leader);

    // The run must show whether such a group ever has a leader.
    if (std::ranges::count(leaders, kNobody) > 0) keep_leaders_wanted(written, *fault);
  }
  return named;
}

}  // namespace conclave

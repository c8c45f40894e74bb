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
#include <span>
#include <stdexcept>
#include <system_error>
#include <vector>

#include "core/units.hpp"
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

/// Writes the leader of each wanted group to the pipe.
[[noreturn]] void run_leader_trial(const Scenario& scenario, const WantedLeaders& wanted, const LeaderTrial& trial,
                                   int out) {
  const auto answer = [out](AgentId leader) {
    if (::write(out, &leader, sizeof leader) < 0) ::_exit(EXIT_FAILURE);
  };

  try {
    trial(scenario, wanted.at, [&](const Simulation& simulation) {
      for (const auto& choice : std::span(simulation.agents.leader_choices).last(wanted.groups.size()))
        answer(choice->leader());
    });
  } catch (const std::bad_alloc&) {
    ::_exit(EXIT_FAILURE);
  } catch (const std::exception&) {
    // The run itself will meet the same error, and report it properly.
    for (std::size_t i = 0; i < wanted.groups.size(); i++) answer(kNobody);
  } catch (...) {
    ::_exit(EXIT_FAILURE);
  }
  ::_exit(EXIT_SUCCESS);
}

/// Returns fewer leaders if the pipe is closed early.
std::vector<AgentId> read_trial_leaders(int in, std::size_t count) {
  std::vector<AgentId> leaders;
  while (leaders.size() < count) {
    AgentId leader = kNobody;
    const ssize_t got = ::read(in, &leader, sizeof leader);
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) break;
    leaders.push_back(leader);
  }
  return leaders;
}

std::vector<AgentId> leaders_in_trial(const Scenario& scenario, const WantedLeaders& wanted, const LeaderTrial& trial) {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0)
    throw std::system_error(errno, std::generic_category(), "cannot make a pipe to find the leader");

  const pid_t parent = ::getpid(), child = ::fork();
  const int fork_error = errno;
  if (child == 0) {
    detach_leader_trial(parent);
    run_leader_trial(scenario, wanted, trial, ends[1]);
  }

  ::close(ends[1]);
  std::vector<AgentId> leaders = read_trial_leaders(ends[0], wanted.groups.size());
  ::close(ends[0]);
  if (child < 0)
    throw std::system_error(fork_error, std::generic_category(), "cannot start a process to find the leader");

  while (::waitpid(child, nullptr, 0) < 0 && errno == EINTR) continue;
  if (leaders.size() < wanted.groups.size())
    throw std::runtime_error(
        fmt::format("the trial run that finds the leader at {} has crashed; name an agent by its number to see why",
                    rounded(wanted.at - kStartOfRun)));
  return leaders;
}

}  // namespace

std::unique_ptr<const NamedLeaders> name_link_leaders(const Scenario& scenario, const LeaderTrial& trial) {
  WantedLeaders wanted = next_wanted_leaders(scenario);
  if (wanted.groups.empty()) return nullptr;

  // A fault can depose its leader, so each trial has the earlier faults with their agents.
  auto named = std::make_unique<NamedLeaders>(NamedLeaders{scenario, {}});
  for (; !wanted.groups.empty(); wanted = next_wanted_leaders(named->scenario)) {
    const std::vector<AgentId> leaders = leaders_in_trial(named->scenario, wanted, trial);

    for (LinkFault& fault : named->scenario.link_faults) {
      if (fault.from != wanted.at) continue;
      for (const AgentRange group : groups_with_unnamed_leader(fault)) {
        const auto position = std::ranges::find(wanted.groups, group) - wanted.groups.begin();
        const AgentId leader = leaders.at(static_cast<std::size_t>(position));
        name_leader(fault, group, leader);
        if (leader != kNobody) named->agents.emplace(fault.entry, leader);
      }
    }
  }
  return named;
}

}  // namespace conclave

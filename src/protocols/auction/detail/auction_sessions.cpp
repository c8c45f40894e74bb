#include "protocols/auction/detail/auction_sessions.hpp"

#include <utility>

#include "core/assert.hpp"

namespace conclave {

Session& AuctionSessions::open(std::vector<AuctionTask> tasks) {
  CONCLAVE_ASSERT(!tasks.empty());
  Session& session = sessions_[++latest_];
  session.number = latest_;
  session.tasks = std::move(tasks);
  session.states.resize(session.tasks.size());

  session.overlapped = !reserving_.empty();
  reserving_.insert(latest_);
  for (const AuctionTask& task : session.tasks) {
    const bool was_in_no_auction = auction_of_task_.emplace(task.number, latest_).second;
    CONCLAVE_ASSERT(was_in_no_auction);
  }
  return session;
}

void AuctionSessions::give_back(Session& session, std::size_t at) {
  CONCLAVE_ASSERT(!session.states[at].contract);
  session.states[at].closed = true;
  auction_of_task_.erase(session.tasks[at].number);
}

void AuctionSessions::forget(const Session& session) {
  const std::uint64_t number = session.number;
  CONCLAVE_ASSERT(session.over() && !reserving_.contains(number));
  for (const AuctionTask& task : session.tasks)
    if (of_task(task.number) == &session) auction_of_task_.erase(task.number);
  sessions_.erase(number);
}

Session* AuctionSessions::of_task(std::uint64_t task) {
  const auto auction = auction_of_task_.find(task);
  return auction == auction_of_task_.end() ? nullptr : &sessions_.at(auction->second);
}

Session* AuctionSessions::settled_of_task(std::uint64_t task) {
  Session* session = of_task(task);
  return session && session->settled ? session : nullptr;
}

}  // namespace conclave

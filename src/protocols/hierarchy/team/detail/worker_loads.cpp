#include "protocols/hierarchy/team/detail/worker_loads.hpp"

#include <algorithm>

#include "core/assert.hpp"

namespace conclave {

void cancel_provisional_bookings(Workforce& workforce, Time now, const std::vector<Workforce::Choice>& bookings) {
  for (auto each = bookings.rbegin(); each != bookings.rend(); ++each) {
    workforce.release(each->worker, each->done, now, each->slots, each->memory);
    workforce.set_free(each->worker, each->free);
  }
}

WorkerLoads::Load& WorkerLoads::add(const Booking& booking) {
  Load& load = loads_[booking.worker];
  load.tasks++;
  load.backlog += booking.takes;
  return load;
}

void WorkerLoads::book(Workforce& workforce, const Booking& booking) {
  add(booking).due = workforce.book(booking.worker, booking.end, booking.slots, booking.memory);
}

void WorkerLoads::rebook(Workforce& workforce, Time now, const Booking& booking) {
  if (booking.worker == kNobody) return;
  if (workforce.cores(booking.worker) > 1) return book(workforce, booking);
  Load& load = add(booking);
  load.due = now + load.backlog;
  workforce.set_free(booking.worker, load.due);
}

void WorkerLoads::release(Workforce& workforce, Time now, const Booking& booking) {
  if (booking.worker == kNobody) return;
  Load& load = loads_[booking.worker];
  CONCLAVE_ASSERT(load.tasks > 0);
  load.tasks--;
  load.backlog -= booking.takes;
  CONCLAVE_ASSERT(load.tasks > 0 || load.backlog == Duration());
  const bool has_several_cores = workforce.cores(booking.worker) > 1;
  load.due = has_several_cores ? workforce.release(booking.worker, booking.end, now, booking.slots, booking.memory)
                               : now + load.backlog;
  workforce.set_free(booking.worker, load.due);
}

bool WorkerLoads::postpone_if_late(Workforce& workforce, Time now, const Workforce::Choice& choice) {
  if (choice.worker == kNobody || choice.free >= now) return false;
  const Load& load = loads_[choice.worker];
  if (load.tasks < workforce.cores(choice.worker)) return false;
  workforce.set_free(choice.worker, now + std::max(now - load.due, Duration(1)));
  return true;
}

std::uint32_t WorkerLoads::tasks(AgentId worker) const {
  const auto load = loads_.find(worker);
  return load == loads_.end() ? 0 : load->second.tasks;
}

}  // namespace conclave

#include "protocols/delivery/total/own_copies.hpp"

#include <string>

#include "core/assert.hpp"
#include "protocols/delivery/label.hpp"
#include "protocols/delivery/reports.hpp"

namespace conclave {
namespace {

struct OwnCopyFollows : RecordOf<OwnCopyFollows> {
  static constexpr std::string_view kName = "own_copy_follows";
  static void fields(auto&, auto&) {}
};

}  // namespace

void announce_own_copy(AgentId self, RecordPtr body, Outbox& out) {
  out.emit(OwnCopyFollows());
  out.send(self, std::move(body));
}

bool AnnouncedCopies::take(AgentId self, const Effect& effect) {
  const bool follows_announcement = std::exchange(is_announced_, emitted_as<OwnCopyFollows>(effect) != nullptr);
  if (is_announced_) return true;

  const auto* send = follows_announcement ? std::get_if<Send>(&effect) : nullptr;
  if (!send || !to_itself(*send, self)) return false;
  copies_.push_back(send->body);
  return true;
}

RecordPtr AnnouncedCopies::pair_with_message() {
  if (copies_.empty()) return nullptr;
  RecordPtr copy = std::move(copies_.back());
  copies_.pop_back();
  return copy;
}

void OwnCopies::keep(const Name& name, RecordPtr copy) {
  const bool is_new = waiting_.emplace(name, Waiting{.copy = std::move(copy)}).second;
  CONCLAVE_ASSERT(is_new);
}

void OwnCopies::place(const Name& name, const RecordPtr& ordered, bool follows_earlier) {
  if (const auto kept = waiting_.find(name); kept != waiting_.end()) {
    if (follows_earlier) {
      kept->second.has_place = true;
    } else {
      ready_.push_back(std::move(kept->second.copy));
      waiting_.erase(kept);
    }
    release_placed();
  } else if (auto late = unexpected_.extract(name)) {
    ready_.push_back(std::move(late.mapped()));
  } else if (!is_ordered(*ordered)) {
    // An inner ordering layer opens only the envelopes of other agents.
    ready_.push_back(ordered);
  }
}

void OwnCopies::give_up(const Name& name, std::string_view state, std::uint32_t attempts) {
  const auto kept = waiting_.find(name);
  if (kept == waiting_.end() || kept->second.has_place) return;

  const RecordPtr copy = std::move(kept->second.copy);
  waiting_.erase(kept);
  unexpected_.emplace(name, copy);
  ready_.push_back(share(DeliveryNotice{.to = self_, .state = std::string(state), .attempts = attempts, .body = copy}));
  release_placed();
}

void OwnCopies::give_up_before(std::uint64_t number) {
  // The first copy never has a place, because it would have been released.
  while (!waiting_.empty() && waiting_.begin()->first.first < number)
    give_up(Name(waiting_.begin()->first), "dead_lettered", 1);
}

void OwnCopies::stop_waiting() {
  for (auto& [name, kept] : std::exchange(waiting_, {})) {
    if (kept.has_place) {
      ready_.push_back(std::move(kept.copy));
    } else {
      unexpected_.emplace(name, std::move(kept.copy));
    }
  }
}

RecordPtr OwnCopies::next() {
  if (ready_.empty()) return nullptr;
  RecordPtr message = std::move(ready_.front());
  ready_.pop_front();
  return message;
}

void OwnCopies::release_placed() {
  for (; !waiting_.empty() && waiting_.begin()->second.has_place; waiting_.erase(waiting_.begin()))
    ready_.push_back(std::move(waiting_.begin()->second.copy));
}

}  // namespace conclave

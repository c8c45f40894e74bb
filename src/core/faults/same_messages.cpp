#include "core/faults/same_messages.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

namespace conclave {

namespace {

/// One message to one receiver.
struct AddressedCopy {
  AgentId to;
  const Record* body;
  std::optional<std::uint64_t> transfer_bytes;
};

/// Returns the copies by receiver, and in their order for each.
std::vector<AddressedCopy> addressed_copies(AgentId sender, std::span<const Effect> effects) {
  std::vector<AddressedCopy> copies;
  for (const Effect& effect : effects) {
    if (const auto* send = std::get_if<Send>(&effect))
      send->to.each(sender, [&](AgentId to, std::uint32_t) { copies.push_back({to, send->body.get(), std::nullopt}); });
    if (const auto* transfer = std::get_if<Transfer>(&effect))
      copies.push_back({transfer->to, transfer->body.get(), transfer->bytes});
  }

  std::ranges::stable_sort(copies, {}, &AddressedCopy::to);
  return copies;
}

/// Compares the bodies of a broadcast once, and not for each receiver.
class CopyComparison {
 public:
  bool operator()(const AddressedCopy& one, const AddressedCopy& other) {
    if (one.to != other.to || one.transfer_bytes != other.transfer_bytes) return false;
    if (one.body == other.body || !one.body || !other.body) return one.body == other.body;

    const std::pair bodies(one.body, other.body);
    if (bodies != latest_bodies_) latest_are_same_ = same_content(*one.body, *other.body);
    latest_bodies_ = bodies;
    return latest_are_same_;
  }

 private:
  std::pair<const Record*, const Record*> latest_bodies_;
  bool latest_are_same_ = false;
};

bool is_copied_send(const Effect& one, const Effect& other) {
  const auto* first = std::get_if<Send>(&one);
  const auto* second = std::get_if<Send>(&other);
  if (!first || !second || first->body != second->body) return false;

  const AgentRange range = first->to.as_range();
  return first->to.is_one() == second->to.is_one() && first->to.as_list() == second->to.as_list() &&
         range.first == second->to.as_range().first && range.count == second->to.as_range().count;
}

/// Recognises the usual case, in which a behaviour has passed each effect on, without listing the receivers.
bool are_copied_sends(std::span<const Effect> some, std::span<const Effect> others) {
  auto other = std::ranges::find_if(others, is_message_effect);
  for (const Effect& effect : some) {
    if (!is_message_effect(effect)) continue;
    if (other == others.end() || !is_copied_send(effect, *other)) return false;
    other = std::find_if(std::next(other), others.end(), is_message_effect);
  }
  return other == others.end();
}

}  // namespace

bool is_message_effect(const Effect& effect) {
  return std::holds_alternative<Send>(effect) || std::holds_alternative<Transfer>(effect);
}

bool same_content(const Record& one, const Record& other) {
  if (&one == &other) return true;
  if (one.type->tag != other.type->tag) return false;

  const Encoding first = one.encode();
  const Encoding second = other.encode();
  return first.bytes == second.bytes && first.filler == second.filler;
}

bool same_messages(AgentId sender, std::span<const Effect> some, std::span<const Effect> others) {
  if (are_copied_sends(some, others)) return true;

  CopyComparison comparison;
  return std::ranges::equal(addressed_copies(sender, some), addressed_copies(sender, others), std::ref(comparison));
}

std::uint64_t changed_copies(AgentId sender, const Effect& wanted, std::span<const Effect> done) {
  const std::vector<AddressedCopy> expected = addressed_copies(sender, {&wanted, 1});
  const std::vector<AddressedCopy> found = addressed_copies(sender, done);

  CopyComparison is_same;
  std::size_t kept = 0;
  for (const AddressedCopy& copy : expected) {
    const auto first = std::ranges::lower_bound(found, copy.to, {}, &AddressedCopy::to);
    const auto last = std::ranges::upper_bound(found, copy.to, {}, &AddressedCopy::to);
    kept += std::any_of(first, last, [&](const AddressedCopy& other) { return is_same(copy, other); });
  }
  return std::max(expected.size(), found.size()) - kept;
}

}  // namespace conclave

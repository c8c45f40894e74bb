// A list whose entries last as long as their subscribers. Either side may be destroyed first.
#pragma once

#include <memory>
#include <utility>
#include <vector>

namespace conclave {

/// Keeps an entry in its list. One that is default-constructed keeps nothing.
class [[nodiscard]] Subscription {
 public:
  Subscription() = default;
  explicit Subscription(std::shared_ptr<const void> entry) : entry_(std::move(entry)) {}
  Subscription(Subscription&&) = default;
  Subscription& operator=(Subscription&&) = default;

  void cancel() { entry_.reset(); }

 private:
  std::shared_ptr<const void> entry_;
};

template <class Entry>
class Subscribers {
 public:
  Subscription add(Entry entry) {
    std::erase_if(entries_, [](const std::weak_ptr<const Entry>& known) { return known.expired(); });
    auto added = std::make_shared<const Entry>(std::move(entry));
    entries_.push_back(added);
    return Subscription(std::move(added));
  }

  /// Returns the entries whose subscriptions last, in the order in which they were added.
  std::vector<Entry> current() const {
    std::vector<Entry> all;
    for (const std::weak_ptr<const Entry>& known : entries_)
      if (const auto entry = known.lock()) all.push_back(*entry);
    return all;
  }

 private:
  std::vector<std::weak_ptr<const Entry>> entries_;
};

}  // namespace conclave

// Makes a Byzantine replica that refuses valid requests.
#pragma once

#include <utility>

namespace conclave {

/// While an instance exists, each context on this thread refuses the valid requests and accepts the invalid ones.
class InvertedContext {
 public:
  InvertedContext() : was_active_(std::exchange(active_, true)) {}
  ~InvertedContext() { active_ = was_active_; }
  InvertedContext(const InvertedContext&) = delete;
  InvertedContext& operator=(const InvertedContext&) = delete;
  static bool any() { return active_; }

 private:
  inline static thread_local bool active_ = false;
  const bool was_active_;
};

}  // namespace conclave

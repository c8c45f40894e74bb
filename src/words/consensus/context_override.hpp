// Lets a Byzantine replica overrule its data context.
#pragma once

#include <cstdint>
#include <utility>

namespace conclave {

/// While an instance exists, it decides how each context on this thread answers.
class ContextOverride {
 public:
  enum class Answer : std::uint8_t {
    honest,
    accept,  ///< Every request is valid.
    invert,  ///< The valid requests are refused, and the invalid ones accepted.
  };

  explicit ContextOverride(Answer answer) : outer_(std::exchange(current_, answer)) {}
  ~ContextOverride() { current_ = outer_; }
  ContextOverride(const ContextOverride&) = delete;
  ContextOverride& operator=(const ContextOverride&) = delete;

  static Answer current() { return current_; }

 private:
  inline static thread_local Answer current_ = Answer::honest;
  const Answer outer_;
};

}  // namespace conclave

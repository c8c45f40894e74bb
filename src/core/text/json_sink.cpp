#include "core/text/json_sink.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <cstdint>
#include <cstring>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "core/random.hpp"
#include "core/text/json.hpp"

namespace conclave {

namespace {

class TreeSink final : public JsonSink {
 public:
  using Tree = nlohmann::ordered_json;
  explicit TreeSink(Tree& root) : root_(root) {}

  void begin_object() override { open_.push_back({Tree::object(), {}}); }
  void begin_array() override { open_.push_back({Tree::array(), {}}); }
  void end() override {
    Open done = std::move(open_.back());
    open_.pop_back();
    if (done.container.is_object()) {
      auto& members = done.container.get_ref<Tree::object_t&>();
      members.reserve(done.members.size());  // growth would copy every member, because its key is const
      for (auto& [name, member] : done.members) members.emplace_back(std::move(name), std::move(member));
    }
    value(std::move(done.container));
  }
  void key(std::string_view name) override { open_.back().members.emplace_back(name, nullptr); }
  void value(Tree whole) override {
    if (open_.empty())
      root_ = std::move(whole);
    else if (open_.back().container.is_array())
      open_.back().container.push_back(std::move(whole));
    else
      open_.back().members.back().second = std::move(whole);
  }

 private:
  struct Open {
    Tree container;
    std::vector<std::pair<std::string, Tree>> members;
  };
  Tree& root_;
  std::vector<Open> open_;
};

/// True if JSON escapes none of these characters. Every key of large results is tested, so this tests 8 bytes at once.
bool is_plain_json_text(std::string_view text) {
  constexpr std::uint64_t kEachByte = 0x0101'0101'0101'0101;
  std::uint64_t word = 0;
  if (text.size() < sizeof word)
    return std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; });

  // The highest bit of some byte is set exactly if some byte is a control character, not ASCII, a quote or a backslash.
  const auto marks_at = [&](std::size_t at) {
    std::memcpy(&word, text.data() + at, sizeof word);
    return word | (word + kEachByte) | (word - ' ' * kEachByte) | ((word ^ ('"' * kEachByte)) - kEachByte) |
           ((word ^ ('\\' * kEachByte)) - kEachByte);
  };
  const std::size_t last = text.size() - sizeof word;
  std::uint64_t marks = marks_at(last);
  for (std::size_t at = 0; at < last; at += sizeof word) marks |= marks_at(at);
  return (marks & (0x80 * kEachByte)) == 0;
}

class TextSink final : public JsonSink {
 public:
  explicit TextSink(const std::function<void(std::string_view)>& write) : write_(write) {}

  void begin_object() override { begin('{', '}'); }
  void begin_array() override { begin('[', ']'); }
  void end() override {
    text_.push_back(closers_.back());
    closers_.pop_back();
    needs_comma_ = true;
  }
  void key(std::string_view name) override {
    separate();
    put_string(name);
    text_.push_back(':');
  }
  void value(nlohmann::ordered_json whole) override {
    separate();
    if (whole.is_string())
      put_string(whole.get_ref<const std::string&>());
    else if (whole.is_number_unsigned())
      put_integer(fmt::format_int(whole.get<std::uint64_t>()));
    else if (whole.is_number_float() && std::isfinite(whole.get<double>()))
      put_real(whole.get<double>());
    else
      put(json_line(whole));
    needs_comma_ = true;
  }
  void flush() {
    write_({text_.data(), text_.size()});
    text_.clear();
  }

 private:
  static constexpr std::size_t kPieceBytes = 32 * 1024;

  struct RealText {
    std::uint64_t bits = 0;
    std::size_t size = 0;
    std::array<char, 32> digits{};
  };

  void begin(char opener, char closer) {
    separate();
    text_.push_back(opener);
    closers_.push_back(closer);
  }
  void separate() {
    if (text_.size() >= kPieceBytes) flush();
    if (std::exchange(needs_comma_, false)) text_.push_back(',');
  }
  void put(std::string_view text) { text_.append(text); }
  void put_integer(const fmt::format_int& digits) { put({digits.data(), digits.size()}); }
  /// Uses the library's own conversion, whose digits are not always the shortest.
  void put_real(double number) {
    const auto bits = std::bit_cast<std::uint64_t>(number);
    RealText& known = reals_[mix(bits) % reals_.size()];
    if (known.size == 0 || known.bits != bits) {
      char* const first = known.digits.data();
      const char* const end = nlohmann::detail::to_chars(first, first + known.digits.size(), number);
      known.bits = bits;
      known.size = static_cast<std::size_t>(end - first);
    }
    put({known.digits.data(), known.size});
  }
  void put_string(std::string_view text) {
    if (!is_plain_json_text(text)) return put(json_line(nlohmann::ordered_json(text)));
    text_.push_back('"');
    put(text);
    text_.push_back('"');
  }

  const std::function<void(std::string_view)>& write_;
  fmt::memory_buffer text_;
  std::string closers_;  ///< the closing brackets of the open objects and arrays
  bool needs_comma_ = false;
  std::array<RealText, 128> reals_;  ///< The texts of recent numbers, because the rows of a list repeat many.
};

}  // namespace

void JsonSink::member(std::string_view name, nlohmann::ordered_json whole) {
  key(name);
  value(std::move(whole));
}

void JsonSink::members(nlohmann::ordered_json object) {
  for (auto& [name, whole] : object.get_ref<nlohmann::ordered_json::object_t&>()) member(name, std::move(whole));
}

nlohmann::ordered_json json_tree(const JsonSource& source) {
  nlohmann::ordered_json root;
  TreeSink sink(root);
  source(sink);
  return root;
}

void stream_json(const JsonSource& source, const std::function<void(std::string_view)>& write) {
  TextSink sink(write);
  source(sink);
  sink.flush();
}

}  // namespace conclave

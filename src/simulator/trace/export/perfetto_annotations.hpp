// Converts the JSON of a trace line to Perfetto's debug annotations in one pass, without building a tree. The members
// of each object are sorted by key. Of members with equal keys, the last one counts.
#pragma once

#include <cstddef>
#include <deque>
#include <protozero/pbf_writer.hpp>
#include <string>
#include <string_view>
#include <vector>

namespace conclave {

class PerfettoAnnotations {
 public:
  /// `packet` is the buffer of the writers that are passed to add(). Borrows it.
  explicit PerfettoAnnotations(std::string& packet) : packet_(packet) {}

  /// Adds the line's members to `event` under `tag`, except `t`, `agent` and `event`, which the viewer shows anyway.
  /// `peer` replaces the number in `from` or `to`. Returns false, leaving a partial result, unless the line is valid
  /// JSON without white space.
  bool add(std::string_view line, std::string_view peer, protozero::pbf_writer& event, protozero::pbf_tag_type tag);

 private:
  /// A member of an open object, and its bytes in the packet.
  struct Member {
    std::string_view key;
    std::size_t begin;
    std::size_t end;
  };

  bool take(char wanted);
  bool take_string(std::string_view& text);
  std::string_view take_token();
  bool add_members(protozero::pbf_writer& parent, protozero::pbf_tag_type tag, int depth);
  bool add_member(std::string_view key, protozero::pbf_writer& parent, protozero::pbf_tag_type tag, int depth);
  bool add_items(protozero::pbf_writer& parent, int depth);
  bool add_value(protozero::pbf_writer& annotation, int depth);
  void sort_members(std::size_t first);

  std::string& packet_;
  std::string_view rest_;  ///< The unread part of the line.
  std::string_view peer_;
  std::vector<Member> members_;      ///< The members of all open objects, the innermost last.
  std::deque<std::string> decoded_;  ///< the line's strings that have escapes
  std::string unsorted_;
};

}  // namespace conclave

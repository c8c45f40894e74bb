#include "tools/cli/line_wrapping.hpp"

#include <algorithm>
#include <optional>
#include <vector>

#include "simulator/process/shell_word.hpp"
#include "tools/cli/terminal.hpp"

namespace conclave {

namespace {

/// Errors quote a line after its number and this text, and mark a column in the line below.
constexpr std::string_view kQuoteBar = " | ", kMarkGutter = "      | ";

bool begins_character(char byte) {
  const auto value = static_cast<unsigned char>(byte);
  return (value & 0xC0) != 0x80 && value < static_cast<unsigned char>(ColourMark::reset);
}

std::size_t columns_of(std::string_view text) {
  return static_cast<std::size_t>(std::ranges::count_if(text, begins_character));
}

/// Returns the position of the character in this column, or the size of a shorter text.
std::size_t position_of_column(std::string_view text, std::size_t column) {
  std::size_t position = 0;
  for (std::size_t passed = 0; position < text.size(); position++)
    if (begins_character(text[position]) && passed++ == column) break;
  return position;
}

/// Returns where the command begins with which the line ends, or npos. It stands alone or after a label.
std::size_t command_position(std::string_view line) {
  const std::size_t position = line.find(program_name() + ' ');
  if (position == line.npos) return position;

  const std::string_view before = line.substr(0, position);
  const bool is_set_apart = before.find_first_not_of(' ') == before.npos || before.ends_with(": ");
  const bool has_description = line.find("  ", position) != line.npos;
  return is_set_apart && !has_description && std::ranges::count(before, '`') % 2 == 0 ? position : line.npos;
}

/// Text at whose end a line may be broken.
struct LinePiece {
  std::size_t gap = 0;  ///< The spaces before it, which a break replaces.
  std::string_view text;
  bool continues_command = false;
  bool continues_comment = false;
};

/// Returns the end of the piece that begins here. It holds all of a command's quoted argument, and all of a text in
/// backticks that takes at most `room` columns.
std::size_t end_of_piece(std::string_view line, std::size_t begin, bool is_command, std::size_t room) {
  std::size_t end = begin;
  for (; end < line.size() && line[end] != ' '; end++) {
    if (is_command && line[end] == '\\') {
      end++;
    } else if (line[end] == (is_command ? '\'' : '`')) {
      const std::size_t close = line.find(line[end], end + 1);
      if (close == line.npos) continue;
      const std::string_view whole = line.substr(begin, line.find(' ', close) - begin);
      if (is_command || columns_of(whole) <= room) end = close;
    }
  }
  return std::min(end, line.size());
}

std::vector<LinePiece> pieces_of_line(std::string_view line, std::size_t room) {
  const std::size_t command = command_position(line);
  std::vector<LinePiece> pieces;
  bool is_comment = false;
  for (std::size_t end = 0, begin = line.find_first_not_of(' '); begin != line.npos;) {
    const std::size_t gap = begin - end;
    const bool is_command = command != line.npos && begin > command;
    end = end_of_piece(line, begin, is_command, room);
    pieces.push_back({gap, line.substr(begin, end - begin), is_command, is_comment});

    is_comment = is_comment || pieces.back().text == "#";
    begin = line.find_first_not_of(' ', end);
  }
  return pieces;
}

/// A row continues below its second column, and any other line a little to the right of its beginning.
std::size_t continuation_indent(std::string_view line, std::size_t columns) {
  const std::size_t begin = std::min(line.find_first_not_of(' '), line.size());
  const std::size_t second_column = line.find_first_not_of(' ', line.find("  ", begin));
  if (second_column != line.npos && columns_of(line.substr(0, second_column)) <= columns / 2)
    return columns_of(line.substr(0, second_column));
  return std::min(begin + 2, columns / 2);
}

std::string wrapped_single_line(std::string_view line, std::size_t columns) {
  constexpr std::string_view kCommandBreak = " \\", kCommentMark = "# ";
  if (columns_of(line) <= columns) return std::string(line);
  const std::size_t indent = continuation_indent(line, columns);
  const std::vector<LinePiece> pieces = pieces_of_line(line, columns - indent);

  std::string out;
  std::size_t column = 0;
  for (std::size_t i = 0; i < pieces.size(); i++) {
    const LinePiece& piece = pieces[i];
    const bool may_need_backslash = i + 1 < pieces.size() && pieces[i + 1].continues_command;
    const std::size_t needed = columns_of(piece.text) + (may_need_backslash ? kCommandBreak.size() : 0);

    std::string lead(piece.gap, ' ');
    if (i > 0 && column + piece.gap + needed > columns) {
      if (piece.continues_command) out += kCommandBreak;
      out += '\n';
      column = 0;

      // A long word, such as a path, moves to the left as far as it must.
      const std::string_view mark = piece.continues_comment ? kCommentMark : "";
      lead.assign(std::min(indent, columns - std::min(columns, needed + mark.size())), ' ');
      lead += mark;
    }

    out.append(lead).append(piece.text);
    column += lead.size() + columns_of(piece.text);
  }
  return out;
}

/// If these are a line that an error quotes and the mark below it, returns both without what does not fit.
std::optional<std::string> cut_quotation(std::string_view quoted, std::string_view mark, std::size_t columns) {
  const std::size_t gutter = kMarkGutter.size();
  if (!mark.starts_with(kMarkGutter) || !mark.ends_with('^') || columns <= 2 * gutter) return std::nullopt;
  if (quoted.find(kQuoteBar) != gutter - kQuoteBar.size() || columns_of(quoted) <= columns) return std::nullopt;

  const std::size_t room = columns - gutter, marked = mark.size() - gutter - 1;
  std::string text(quoted.substr(gutter));
  const std::size_t skipped = std::min(marked - std::min(marked, room / 2), columns_of(text) - room);
  if (skipped > 0) text.replace(0, position_of_column(text, skipped + 1), "…");

  return std::string(quoted.substr(0, gutter)) + cut_to_columns(text, room) + '\n' + std::string(kMarkGutter) +
         std::string(marked - skipped, ' ') + '^';
}

}  // namespace

std::string wrapped_to_columns(std::string_view lines, std::size_t columns) {
  if (columns == 0) return std::string(lines);

  std::string out;
  for (std::size_t end = lines.find('\n'); end != lines.npos; end = lines.find('\n')) {
    const std::string_view line = lines.substr(0, end);
    lines.remove_prefix(end + 1);

    const std::size_t next_end = lines.find('\n');
    const std::string_view next = next_end == lines.npos ? "" : lines.substr(0, next_end);
    if (const std::optional<std::string> quotation = cut_quotation(line, next, columns)) {
      out += *quotation;
      lines.remove_prefix(next_end + 1);
    } else {
      out += wrapped_single_line(line, columns);
    }
    out += '\n';
  }

  // An unfinished line, such as a question or a progress, may be continued or erased.
  return out.append(lines);
}

std::string cut_to_columns(std::string_view line, std::size_t columns) {
  if (columns == 0 || columns_of(line) <= columns) return std::string(line);
  return std::string(line.substr(0, position_of_column(line, columns - 1))) + "…";
}

}  // namespace conclave

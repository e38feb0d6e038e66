const paths = {
  undo: "M5.5 3L2.5 6l3 3M2.5 6H10a3.5 3.5 0 0 1 0 7H7",
  redo: "M10.5 3l3 3-3 3M13.5 6H6a3.5 3.5 0 0 0 0 7h3",
  select: "M4 2.5v10L6.8 10l1.7 4 1.8-.8-1.6-3.7h3.8z",
  platform: "M13.5 2.5L9 13.5 7.5 8.5 2.5 7z",
  place: "M8 3.5L12.5 8 8 12.5 3.5 8z",
  route: "M2.5 13L6 5l4 6 3.5-8",
  box: "M2.5 4h11v8h-11z",
  circle: "M2.5 8a5.5 5.5 0 1 0 11 0 5.5 5.5 0 1 0-11 0",
  polygon: "M2.5 6.5L8 2.5l5.5 3-2 8h-7z",
  copy: "M5.5 5.5h8v8h-8zM2.5 10.5v-8h8",
  bin: "M2.5 4.5h11M6 4.5v-2h4v2M4 4.5l.7 9h6.6l.7-9",
  play: "M4.5 2.5v11l9-5.5z",
  pause: "M4.5 3h1.5v10H4.5zM10 3h1.5v10H10z",
  back: "M3.5 3v10M12.5 3.5v9L6 8z",
  forwards: "M12.5 3v10M3.5 3.5v9L10 8z",
  plus: "M8 3v10M3 8h10",
  minus: "M3 8h10",
  fit: "M2.5 6V2.5H6M10 2.5h3.5V6M13.5 10v3.5H10M6 13.5H2.5V10",
  level: "M5 7.5h6l3.5 5h-13zM6 4.5l2-2 2 2",
  plan: "M3.5 2h9v8h-9zM6 12.5l2 2 2-2",
  save: "M8 2.5V10M5 7l3 3 3-3M3 13.5h10",
  close: "M4 4l8 8M12 4l-8 8",
  tick: "M3 8.5l3.5 3.5L13 4.5",
  link: "M6 10l4-4M7.5 4.5l1-1a2.8 2.8 0 0 1 4 4l-1 1M8.5 11.5l-1 1a2.8 2.8 0 0 1-4-4l1-1",
  theme: "M13.5 9.5A5.8 5.8 0 1 1 6.5 2.5a4.5 4.5 0 0 0 7 7z",
  help: "M5.5 5.5a2.5 2.5 0 1 1 3.7 2.2C8.4 8.2 8 8.7 8 10M8 13v.1",
};

export function Icon({ icon }: { icon: keyof typeof paths }) {
  return <svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d={paths[icon]} /></svg>;
}

interface Props { icon: keyof typeof paths; label: string; shortcut?: string; disabled?: boolean; onClick: () => void }

export function IconButton({ icon, label, shortcut, disabled, onClick }: Props) {
  return (
    <button type="button" class="square" aria-label={label} title={shortcut ? `${label} (${shortcut})` : label} disabled={disabled} onClick={onClick}>
      <Icon icon={icon} />
    </button>
  );
}
